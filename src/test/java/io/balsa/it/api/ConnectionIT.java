package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client in an actor system of its own, over Artery, with three servers. */
@Tag("long")
final class ConnectionIT {
    private static final Target TARGET = new Target("test", "main");
    private static final Config CONFIG = ConfigFactory.load();

    private TestCluster cluster;
    private Connection connection;

    @BeforeEach
    void start() {
        cluster = TestCluster.start(CountingMachine::new);
        connection = Connection.open(addresses(), TARGET, CONFIG);
    }

    @AfterEach
    void stop() {
        connection.close();
        cluster.close();
    }

    @Test
    void commandsAndQueriesFindTheLeader() {
        for (int i = 1; i <= 10; i++) {
            join(connection.submit(new byte[] {1}));
            assertThat(CountingMachine.number(join(connection.read(new byte[0])).reply()))
                    .isEqualTo(i);
        }
    }

    @Test
    void thePairOfSessionAndSequenceIsAppliedOnceAndAnswersTheSame() {
        long session = join(connection.openSession());
        Applied first = join(connection.submit(session, 1, new byte[] {1}));
        try (Connection other = Connection.open(addresses(), TARGET, CONFIG)) {
            for (int i = 0; i < 10; i++) {
                assertThat(join(other.submit(session, 1, new byte[] {1})).index())
                        .isEqualTo(first.index());
            }
        }

        assertThat(CountingMachine.number(join(connection.read(new byte[0])).reply()))
                .isEqualTo(1);
        join(connection.closeSession(session));
        assertThatThrownBy(() -> join(connection.submit(session, 2, new byte[] {1})))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void everyServerTellsItsStatusAndItsLog() {
        long index = join(connection.submit(new byte[] {1})).index();
        for (String address : addresses()) {
            AdminReply.Status status = join(connection.admin().nodes().status(address));
            assertThat(status.cluster()).isEqualTo("test");
            cluster.await(
                    "the node has the entry",
                    () -> join(connection.admin().nodes().log(address, 1, index))
                                    .lastIndex()
                            >= index);
            assertThat(join(connection.admin().nodes().log(address, index, index))
                            .entries()
                            .first()
                            .index())
                    .isEqualTo(index);
        }
    }

    @Test
    void aConnectionToTheLeaderAloneSurvivesIt() {
        TestNode leader = cluster.leader();
        try (Connection one = Connection.open(leader.address())) {
            long before = join(one.submit(new byte[] {1})).index();

            leader.stop();

            assertThat(join(one.submit(new byte[] {1})).index()).isGreaterThan(before);
        }
    }

    /** A node declines until it has run for an election timeout, which the test cannot see from outside. */
    @Test
    void theLeadershipMovesToTheNamedNode() {
        TestNode next = cluster.followers().get(0);

        cluster.await(
                "the transfer succeeds",
                () -> join(connection
                        .admin()
                        .transferLeadership(next.id())
                        .handle((moved, declined) -> declined == null)));

        assertThat(next.raft().isLeader()).isTrue();
    }

    @Test
    void aSubscriberSeesEachEntryOnceAlsoWhenItsServerGoes() throws InterruptedException {
        BlockingQueue<LogEntry> seen = new LinkedBlockingQueue<>();
        CompletionStage<Void> ended =
                connection.subscribe(1, delivered -> delivered.entries().forEach(seen::add));
        long last = join(connection.submit(new byte[] {1})).index();
        expect(seen, 1, last);

        cluster.nodes().get(0).stop();
        long next = join(connection.submit(new byte[] {1})).index();
        expect(seen, last + 1, next);

        connection.close();
        assertThat(ended.toCompletableFuture()).isCompleted();
    }

    @Test
    void aValueOfAMebibyteGoesThereAndBack() {
        byte[] large = new byte[1 << 20];
        large[0] = 'e';

        assertThat(join(connection.submit(large)).reply()).isEqualTo(large);
    }

    /** The value is larger than a message may be on the connection for small messages. */
    @Test
    void aPageOfTheLogMayHoldOneEntryOfAnySize() {
        byte[] large = new byte[900 << 10];
        long index = join(connection.submit(large)).index();

        for (String address : addresses()) {
            cluster.await(
                    "the node has the entry",
                    () -> join(connection.admin().nodes().log(address, 1, index))
                                    .lastIndex()
                            >= index);
            AdminReply.LogPage page = join(connection.admin().nodes().log(address, index, index));
            LogEntry entry = page.entries().iterator().next();
            assertThat(((Payload.Command) entry.payload()).command()).isEqualTo(large);
        }
    }

    @Test
    void noServerIsUnavailable() {
        Config quick = ConfigFactory.parseString("raft.client.timeout = 1 s").withFallback(CONFIG);
        List<String> nowhere = List.of("pekko://raft@127.0.0.1:1/user/raft");
        try (Connection lost = Connection.open(nowhere, TARGET, quick)) {
            assertThatThrownBy(() -> join(lost.submit(new byte[] {1})))
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(UnavailableException.class);
        }
    }

    private List<String> addresses() {
        return cluster.nodes().stream().map(TestNode::address).toList();
    }

    private static void expect(BlockingQueue<LogEntry> seen, long first, long last) throws InterruptedException {
        for (long index = first; index <= last; index++) {
            LogEntry entry = seen.poll(20, TimeUnit.SECONDS);
            assertThat(entry).as("entry %s", index).isNotNull();
            assertThat(entry.index()).isEqualTo(index);
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return Waiting.join(stage);
    }
}
