package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.example.Wallets;
import io.balsa.example.Wallets.Deposit;
import io.balsa.example.Wallets.Deposited;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A set on a node that is nearly full, and a set with a shard that hangs. */
final class SetLimitsIT {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final String VALUE = "x".repeat(10_000);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aClusterAtFourFifthsOfItsQuotaMovesIntoASet(String place) {
        try (TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
                        .nodes(1)
                        .setting("raft.store.key-values", place)
                        .setting("raft.quota", "2 MiB")
                        .setting("raft.store.quota", "2 MiB")
                        .start();
                Coordination main = Coordination.of(cluster.client());
                Coordination set = Coordination.ofSet(cluster.client(), SET.name())) {
            IntStream.range(0, 168).forEach(key -> main.map("m").put("k" + key, VALUE));
            cluster.addShards(SET.name(), SET.count(), KeyValueMachine::new);
            main.map("m").put("k168", VALUE);
            String file = folder.resolve("keys.json").toString();

            assertThat(verb(cluster, "--group main export --file " + file).code())
                    .isZero();
            assertThat(verb(cluster, "--set accounts import " + file).code())
                    .as("both copies do not fit")
                    .isEqualTo(11);
            assertThat(verb(cluster, "--group main del --prefix m/").code()).isZero();
            assertThat(verb(cluster, "--set accounts import " + file).err()).doesNotContain("error");

            assertThat(set.map("m").entries()).hasSize(169);
        }
    }

    /** Counts 10 KiB for each command, and waits for a signal before it applies any. */
    private static final class Gated implements StateMachine, Sized {
        private final CompletionStage<?> gate;
        private long count;

        Gated(CompletionStage<?> gate) {
            this.gate = gate;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            join(gate);
            count++;
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }

        @Override
        public long usedBytes() {
            return count * 10_240;
        }

        @Override
        public boolean mayGrow(long session, byte[] command) {
            return true;
        }
    }

    @Test
    void aLeaderThatReplaysItsLogKeepsItsRoom() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                .nodes(1)
                .setting("raft.quota", "1 MiB")
                .shards("one", 1, () -> new Gated(CompletableFuture.completedFuture(null)))
                .start()) {
            Connection shard = join(cluster.client().shards("one")).of("any").connection();
            IntStream.range(0, 70).forEach(each -> join(shard.submit(new byte[1])));
            TestNode node = cluster.leader();
            node.restart("one", () -> new Gated(gate));
            cluster.await(
                    "the shard has led for a round",
                    () -> node.raft().internals().shards().map().leader("one-0").isPresent());
            LongSupplier last = () -> join(shard.admin()
                            .nodes()
                            .status(node.raft().internals().shards().settings().address()))
                    .last()
                    .index();
            long before = last.getAsLong();

            CompletionStage<Applied> next = shard.submit(new byte[1]);
            cluster.await("the command is in the log", () -> last.getAsLong() > before);
            gate.complete(null);

            assertThat(join(next).index()).isGreaterThan(before);
        } finally {
            gate.complete(null);
        }
    }

    private static InProcessClient.Ended verb(TestCluster cluster, String line) {
        return InProcessClient.run(
                Shell.HOME,
                ("--endpoints " + ClientKind.HTTP.endpoint(cluster.nodes().get(0)) + " " + line).split(" ", -1));
    }

    @Test
    void aShardThatHangsFailsListsAndHoldsUpNoOtherOnTheOneConnection() throws Exception {

        try (TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
                        .nodes(1)
                        .shards(SET.name(), SET.count(), Wallets::new)
                        .start();
                Connection client = ClientKind.HTTP.open(cluster)) {
            TypedClient wallets = TypedClient.ofSet(client, SET.name());
            EventSubscription<Deposited> events = wallets.events("report", Deposited.class);
            assertThat(join(events.next(Duration.ZERO))).isEmpty();
            Waiting.await(
                    "all shards use one connection",
                    () -> metrics(cluster).matches("(?s).*\nraft_http_tunnels\\S* 1.0\n.*"));
            CompletableFuture<Void> goesOn = block(cluster.leader(), SET.group(SET.shardOf("slow")));
            CompletableFuture<Long> slow =
                    wallets.submit(new Deposit("slow", 1)).toCompletableFuture();
            String other = Stream.of("a", "b", "c")
                    .filter(key -> SET.shardOf(key) != SET.shardOf("slow"))
                    .findFirst()
                    .orElseThrow();

            assertThat(join(wallets.submit(new Deposit(other, 1)))).isOne();
            assertThat(join(events.next(Waiting.LIMIT))).map(Event::value).containsExactly(new Deposited(other, 1, 1));
            assertThat(verb(cluster, "--timeout 2s --set accounts locks").code())
                    .isEqualTo(3);
            assertThat(slow).isNotDone();
            goesOn.complete(null);
            assertThat(join(slow)).isOne();
        }
    }

    @Test
    void aWatchStartsWhileOneShardHangsAndGetsItsValuesLater() {
        try (TestCluster cluster = TestCluster.of(KeyValueMachine::new)
                        .nodes(1)
                        .shards(SET.name(), SET.count(), Wallets::new)
                        .start();
                Connection hasty = Connection.open(
                        List.of(cluster.leader().address()),
                        new Target("", ""),
                        ConfigFactory.parseString("raft.client.timeout = 1s").withFallback(cluster.config()));
                Coordination writer = Coordination.ofSet(cluster.client(), SET.name());
                Coordination watcher = Coordination.ofSet(hasty, SET.name())) {
            IntStream.range(0, 20).forEach(key -> writer.map("m").put("k" + key, "v"));
            List<String> seen = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> goesOn = block(cluster.leader(), SET.group(SET.shardOf("m/k0")));

            watcher.map("m").watchAll(change -> seen.add(change.key()));

            cluster.await("the other shards", () -> !seen.isEmpty());
            assertThat(seen).doesNotContain("k0");
            goesOn.complete(null);
            cluster.await("all values", () -> seen.size() >= 20);
            assertThat(seen).doesNotHaveDuplicates();
        }
    }

    /** Blocks the state machine of a shard until the result is completed. */
    private static CompletableFuture<Void> block(TestNode node, String shard) {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> goesOn = new CompletableFuture<>();
        new Thread(() -> node.inspect(shard, Wallets.class, any -> hangs.complete(null) && join(goesOn) == null))
                .start();
        join(hangs);
        return goesOn;
    }

    private static String metrics(TestCluster cluster) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(ClientKind.HTTP.endpoint(cluster.leader()) + "/metrics"))
                .timeout(Waiting.LIMIT)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }
}
