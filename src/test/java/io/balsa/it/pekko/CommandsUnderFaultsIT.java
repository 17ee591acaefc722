package io.balsa.it.pekko;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.LogSubscription;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.LogLines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.pekko.BalsaStreams;
import io.balsa.pekko.CommandDelivery;
import io.balsa.pekko.CommittedCommand;
import io.balsa.pekko.KeyValueActor;
import io.balsa.pekko.KeyValueCommand;
import io.balsa.pekko.KeyValueCommand.Increment;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.SubscribeToCommands;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subscribers of committed commands when leaders crash, snapshots replace the log, and the cluster is away. */
@Tag("light")
final class CommandsUnderFaultsIT {
    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<CommandDelivery<KeyValueCommand>> subscriber = kit.createTestProbe();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @EachClientKind
    void eachCommandArrivesOnceAtItsIndexWhileLeadersCrash(ClientKind kind) {
        try (TestCluster cluster = ClientKind.servedBy(TestCluster.of(KeyValueMachine::new))
                        .start();
                Connection reader = kind.open(cluster, cluster.nodes().toArray(TestNode[]::new))) {
            List<String> seen = new CopyOnWriteArrayList<>();
            CompletionStage<Done> stream = BalsaStreams.commands(reader, Increment.class)
                    .takeWhile(next -> next.command().by() >= 0)
                    .runForeach(
                            next -> seen.add(next.index() + " " + next.command().by()), kit.system());
            List<CompletionStage<Written>> writes = new ArrayList<>();
            for (int round = 0; round < 2; round++) {
                TestNode leader = cluster.leader();
                IntStream.range(0, 300).forEach(more -> writes.add(increment(cluster.client(), writes.size())));
                leader.crash();
                writes.forEach(write -> join(write));
                leader.restart();
            }
            join(increment(cluster.client(), -1));

            join(stream);
            assertThat(seen)
                    .isEqualTo(writes.stream()
                            .map(write -> join(write))
                            .sorted(Comparator.comparingLong(Written::index))
                            .map(written -> written.index() + " " + written.by())
                            .toList());
        }
    }

    @Test
    void aSubscriberWaitsForItsClusterAndEndsSilentlyWithItsConnection() throws Exception {
        try (TestCluster cluster = single().start();
                LogLines log = new LogLines(Connection.class)) {
            join(increment(cluster.client(), 1));
            TestNode node = cluster.leader();
            node.crash();

            CompletionStage<Done> stream;
            try (Connection hasty = Connection.open(
                    ConfigFactory.parseString("raft.client.timeout = 1 s").withFallback(cluster.config()))) {
                kit.spawn(KeyValueActor.create(hasty)).tell(fromOldest());
                stream = BalsaStreams.commands(hasty, Increment.class).run(kit.system());
                log.await("has not served this client");
                node.restart();
                expect(1);
            }

            join(stream);
            subscriber.expectNoMessage();
        }
    }

    @Test
    void aRestartedLeaderStillKnowsTheCommandsBeforeItsSnapshot() {
        try (TestCluster cluster = single().start()) {
            Connection client = cluster.client();
            join(increment(client, 1));
            join(increment(client, 2));
            tell(cluster, fromOldest());
            String afterFirst = expect(1).bookmark();
            String afterSecond = expect(2).bookmark();
            join(client.openSession());
            join(client.admin().snapshot("node-1"));
            cluster.nodes().get(0).crash();
            cluster.nodes().get(0).restart();
            join(increment(client, 3));
            expect(3);

            tell(cluster, fromOldest().after(afterSecond));
            expect(3);
            tell(cluster, fromOldest());
            LongStream.rangeClosed(1, 3).forEach(this::expect);
            tell(cluster, fromOldest().after(afterFirst));
            LongStream.rangeClosed(2, 3).forEach(this::expect);
        }
    }

    @Test
    void aPurgeIsAGapOnlyForASubscriberThatHasMissedACommandOfItsStateMachine() {
        try (TestCluster cluster = single().start()) {
            Connection client = cluster.client();
            join(increment(client, 1));
            long second = join(increment(client, 2)).index();
            tell(cluster, fromOldest());
            String afterFirst = expect(1).bookmark();
            String afterSecond = expect(2).bookmark();
            join(client.machine(CoordinationMachines.LOCKS).submit(new LockCommand.Renew().encode()));
            join(client.admin().purge(LIMIT));
            cluster.nodes().get(0).crash();
            cluster.nodes().get(0).restart();
            join(increment(client, 3));
            expect(3);

            tell(cluster, fromOldest().after(afterSecond));
            expect(3);
            try (LogSubscription log = client.subscribe(second + 2)) {
                assertThat(join(log.next(LIMIT)).getFirst().index()).isGreaterThan(second + 2);
            }
            tell(cluster, fromOldest().after(afterFirst));
            assertThat(gap().firstMissing()).isEqualTo(second);
            tell(cluster, fromOldest().after(afterSecond.replaceFirst("^\\d+", String.valueOf(second + 1))));
            assertThat(gap()).hasMessageContaining("the bookmark is from another one");
        }
    }

    @Test
    void aCompactedLogIsAGapThatSaysWhatToDo() {
        try (TestCluster cluster = single().setting("raft.snapshot.retain-size", "1 KiB")
                .setting("raft.snapshot.retain-entries", 1)
                .setting("raft.storage.segment-size", "64 KiB")
                .start()) {
            Connection client = cluster.client();
            for (int filler = 0; filler < 10; filler++) {
                join(client.submit(new KvCommand.Append(new byte[30_000]).encode()));
            }
            join(client.admin().snapshot("node-1"));
            join(increment(client, 1));
            cluster.await(
                    "the log is compacted",
                    () -> join(client.admin()
                                            .nodes()
                                            .status(cluster.nodes().get(0).address()))
                                    .firstIndex()
                            > 5);

            tell(cluster, fromOldest().after(0));
            CompletionStage<CommittedCommand<Increment>> oldest =
                    BalsaStreams.commands(client, Increment.class).runWith(Sink.head(), kit.system());

            assertThat(gap()).hasMessageContainingAll("from index 1 to", "a snapshot", "subscribe after the bookmark");
            assertThat(join(oldest).command().by()).isEqualTo(1);
        }
    }

    /** The first bookmark of a set may be older than the first step of another shard. */
    @Test
    void theGapOfOneShardNamesTheBookmarkWithWhichTheWholeSetGoesOn() {
        try (TestCluster cluster =
                single().shards("sums", 2, KeyValueMachine::new).start()) {
            TypedClient set = TypedClient.ofSet(cluster.client(), "sums");
            List<BalsaClient> shards = join(cluster.client().shards("sums")).all();
            shards.forEach(shard -> join(increment(shard.connection(), 1)));
            CommittedCommand<Increment> first =
                    join(BalsaStreams.commands(set, Increment.class).runWith(Sink.head(), kit.system()));
            Connection other = shards.get(1 - first.shard()).connection();
            join(cluster.client().admin().purge(LIMIT));
            join(increment(other, 2));
            ActorRef<MachineActor.Request> actor = kit.spawn(MachineActor.create(set));

            actor.tell(fromOldest().after(first.bookmark()));

            String advice = gap().getMessage();
            assertThat(advice).contains("of the shard sums-" + (1 - first.shard()));
            actor.tell(fromOldest().after(advice.split("\"", -1)[1]));
            expect(2);
            subscriber.expectNoMessage();
        }
    }

    private record Written(long index, long by) {}

    private static CompletionStage<Written> increment(Connection client, long by) {
        return client.submit(new KvCommand.Increment("sum".getBytes(UTF_8), by).encode())
                .thenApply(applied -> new Written(applied.index(), by));
    }

    private static TestCluster.Builder single() {
        return TestCluster.of(KeyValueMachine::new).nodes(1);
    }

    private SubscribeToCommands<KeyValueCommand> fromOldest() {
        return new SubscribeToCommands<>(KeyValueCommand.class, subscriber.getRef());
    }

    private void tell(TestCluster cluster, SubscribeToCommands<KeyValueCommand> request) {
        kit.spawn(KeyValueActor.create(cluster.client())).tell(request);
    }

    private CommittedCommand<KeyValueCommand> expect(long by) {
        CommandDelivery<KeyValueCommand> delivery = subscriber.receiveMessage(LIMIT);
        assertThat(delivery.command()).isEqualTo(new Increment("sum", by));
        delivery.confirm();
        return delivery.committed();
    }

    private LogGapException gap() {
        Throwable failure = subscriber.receiveMessage(LIMIT).failure().orElseThrow();
        assertThat(failure).isInstanceOf(LogGapException.class);
        return (LogGapException) failure;
    }
}
