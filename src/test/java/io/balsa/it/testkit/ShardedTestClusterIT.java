package io.balsa.it.testkit;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Shards;
import io.balsa.example.MovingWallets;
import io.balsa.example.Wallets;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("light")
@Tag("slow-5")
final class ShardedTestClusterIT {
    /** Fails on every command. */
    public static final class Failing implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            throw new IllegalStateException("boom");
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void aTypedMachineHasItsTimersAndEventsInAShard() {
        try (TestCluster cluster = withShardsOf(WorkQueue.class)) {
            TypedClient queue = TypedClient.of(
                    Waiting.served(() -> cluster.client().shards("accounts")).of("acme"));
            long id = Waiting.join(queue.submit(new WorkQueue.Add("mail", Duration.ofMillis(100))));

            for (int attempt = 1; attempt <= 3; attempt++) {
                assertThat(Waiting.join(queue.submit(new WorkQueue.Claim(Waiting.LIMIT)))
                                .map(WorkQueue.Job::attempt))
                        .contains(attempt);
            }

            try (EventSubscription<WorkQueue.Dead> events = queue.events("pager", WorkQueue.Dead.class)) {
                assertThat(Waiting.join(events.next(Waiting.LIMIT)).get(0).value())
                        .isEqualTo(new WorkQueue.Dead(id, "mail"));
            }
        }
    }

    @Test
    void onlyShardsOfTheKeyValueStoreOnTheHeapShareAnApplierThread() {
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                .nodes(1)
                .shards("keys", 2, KeyValueMachine::new)
                .shards("wallets", 2, Wallets::new)
                .start()) {
            cluster.awaitApplied();
            Thread shared = applier(cluster, "keys-0", KeyValueMachine.class);

            assertThat(applier(cluster, "keys-1", KeyValueMachine.class)).isSameAs(shared);
            assertThat(List.of(
                            shared,
                            cluster.leader().inspect(KeyValueMachine.class, main -> Thread.currentThread()),
                            applier(cluster, "wallets-0", Wallets.class),
                            applier(cluster, "wallets-1", Wallets.class)))
                    .doesNotHaveDuplicates();
        }
    }

    private static Thread applier(TestCluster cluster, String shard, Class<? extends StateMachine> type) {
        return cluster.leader(shard).inspect(shard, type, machine -> Thread.currentThread());
    }

    @Test
    void aMachineThatFailsInAShardFailsTheTest() {
        try (TestCluster cluster = withShardsOf(Failing.class)) {
            Shards shards = Waiting.served(() -> cluster.client().shards("accounts"));
            String inspected = cluster.leader().inspect(KeyValueMachine.class, machine -> "main");
            assertThat(inspected).isEqualTo("main");

            assertThatThrownBy(() -> Waiting.join(shards.all().get(1).submit(new byte[1])))
                    .hasMessageContaining("the shard accounts-1 has failed");

            assertThatThrownBy(cluster::close)
                    .isInstanceOf(AssertionError.class)
                    .hasRootCauseMessage("boom");
        }
    }

    @Test
    void aTestAddsASetUpgradesItAndMovesATypedStateIntoIt() {
        try (TestCluster cluster = TestCluster.of(MovingWallets::new).start()) {
            TypedClient main = TypedClient.of(cluster.client());
            TypedClient set = TypedClient.ofSet(cluster.client(), "wallets");
            IntStream.rangeClosed(1, 10).forEach(cents -> join(main.submit(new Wallets.Deposit("w" + cents, cents))));
            cluster.addShards("wallets", 2, Wallets::new);
            cluster.nodes().forEach(node -> node.restart("wallets", MovingWallets::new));
            cluster.awaitApplied();
            join(set.submit(
                    new MovingWallets.Adopt(new MovingWallets.Wallet("w1", 1)))); // as if a move had been killed

            assertThat(MovingWallets.moveSome(main, set)).isTrue();

            assertThat(MovingWallets.moveSome(main, set)).isFalse();
            assertThat(join(set.readAll(new Wallets.Total())).stream().reduce(0L, Long::sum))
                    .isEqualTo(55);
            String shard = cluster.shardOf("wallets", "w7");
            cluster.leader(shard).crash();
            cluster.awaitApplied();
            assertThat(cluster.leader(shard)
                            .inspect(shard, MovingWallets.class, MovingWallets::state)
                            .balances())
                    .containsEntry("w7", 7L);
            join(main.submit(new Wallets.Deposit("w7", 1)));
            assertThatThrownBy(() -> MovingWallets.moveSome(main, set)).hasMessageContaining("written during the move");
        }
    }

    private static TestCluster withShardsOf(Class<?> machine) {
        return TestCluster.of(KeyValueMachine::new)
                .setting("raft.shards.accounts.count", 2)
                .setting("raft.shards.accounts.state-machine", machine.getName())
                .start();
    }
}
