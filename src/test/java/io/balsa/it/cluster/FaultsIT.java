package io.balsa.it.cluster;

import static io.balsa.it.fixture.KeyValueClient.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.CounterClients;
import io.balsa.it.fixture.GarbageBytes;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What three nodes do and log when one of them is killed or frozen, or when another program sends them messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timing
final class FaultsIT {
    /** Long, so that a transfer of leadership can be told from an election. */
    private static final int ELECTION_MILLIS = 2000;

    /** A peer is reported after some heartbeats. Lines are counted, so only a fault of the test may last that long. */
    private static final String HEARTBEAT = "heartbeat-interval = 500 ms";

    private static final int READS = 200;
    private static final int ON_THE_WAY_MILLIS = 200;

    private NodeProcesses nodes;
    private String leader;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        String timeouts = "election-timeout { min = " + ELECTION_MILLIS + " ms, max = 3 s }";
        nodes = new NodeProcesses(folder, timeouts, HEARTBEAT);
    }

    /** Starts missing nodes before each test, and waits for the last log lines about them. */
    @BeforeEach
    void complete() throws Exception {
        List<String> missing = new ArrayList<>(nodes.ids());
        missing.removeAll(nodes.running());
        nodes.start(missing.toArray(String[]::new));
        nodes.awaitEqualLogs();
        leader = nodes.awaitLeader();
        for (String id : nodes.ids()) {
            nodes.await(id + " hears all", () -> hearsAll(id));
        }
        nodes.forgetSaid();
    }

    @AfterEach
    void noNodeLoggedAStackTrace() throws Exception {
        for (String id : nodes.ids()) {
            assertThat(nodes.said(id)).as(id).noneMatch(line -> line.startsWith("\tat ") || line.contains("Caused by"));
        }
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void aLeaderThatIsCutOffAcknowledgesNothingAndAnswersNoLinearizableRead() throws Exception {
        try (Connection connection = nodes.connect(leader)) {
            KeyValueClient client = new KeyValueClient(connection);
            Waiting.served(() -> client.startPut("cut off", "before"));
            for (String id : nodes.others(leader)) {
                nodes.freeze(id);
            }
            CompletionStage<?> write = client.startPut("cut off", "meanwhile");
            CompletionStage<?> read = client.startGet("cut off", Consistency.LINEARIZABLE);

            assertThat(KeyValueClient.value(join(client.startGet("cut off", Consistency.STALE))))
                    .contains("before");
            assertUnanswered(write);
            assertUnanswered(read);
        } finally {
            for (String id : nodes.others(leader)) {
                nodes.thaw(id);
            }
        }
        putAndGet("cut off", "afterwards");
    }

    /** When the old leader wakes up, the reads are waiting in its socket, and so are the messages of the new leader. */
    @Test
    void aLeaderThatStoodStillAnswersNothingOld() throws Exception {
        try (Connection faithful = nodes.connect(leader);
                Connection others = nodes.connect(nodes.others(leader).toArray(String[]::new))) {
            KeyValueClient reader = new KeyValueClient(faithful);
            Waiting.served(() -> reader.startPut("stood still", "before"));
            nodes.freeze(leader);
            nodes.await("another leader", () -> nodes.others(leader).stream().anyMatch(nodes::leads));
            Waiting.served(() -> new KeyValueClient(others).startPut("stood still", "after"));

            List<CompletionStage<byte[]>> reads = new ArrayList<>();
            for (int i = 0; i < READS; i++) {
                reads.add(reader.startGet("stood still", Consistency.LINEARIZABLE));
            }
            TimeUnit.MILLISECONDS.sleep(ON_THE_WAY_MILLIS);
            nodes.thaw(leader);
            for (CompletionStage<byte[]> read : reads) {
                assertThat(KeyValueClient.value(join(read))).contains("after");
            }
        } finally {
            nodes.thaw(leader);
        }
    }

    /** Comes last, so that the node need not start again. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aLeaderThatIsAskedToStopHandsOverAndNothingIsLost() throws Exception {
        try (Connection client = nodes.connect();
                CounterClients counterClients = CounterClients.of(client, "stopped", 4)) {
            counterClients.awaitMore(50);
            long begin = System.nanoTime();
            int code = nodes.stop(leader);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            assertThat(code).isZero();
            assertThat(millis).isLessThan(10_000);
            counterClients.awaitMore(50);
            counterClients.stop();
            String sum = new KeyValueClient(client).get("stopped").orElseThrow();
            counterClients.checkAgainst(Long.parseLong(sum));
        }
        String successor = nodes.awaitLeader();
        assertThat(String.join("\n", nodes.said(successor))).contains("asked by the leader " + leader);
        LocalTime asked = time(leader, " hands over to " + successor);
        LocalTime elected = time(successor, " Candidate → Leader ");
        assertThat(asked.until(elected, ChronoUnit.MILLIS))
                .as("no election timeout")
                .isLessThan(ELECTION_MILLIS);
    }

    /** Comes first, so that no line about the fault of another test is counted. */
    @Test
    @Order(1)
    void aDeadPeerCostsOneWarningAndOneLineWhenItIsBack() throws Exception {
        String dead = nodes.others(leader).get(0);
        List<String> others = nodes.others(dead);
        nodes.kill(dead);
        for (String id : others) {
            Waiting.await("a warning of " + id, () -> countSaid(id, dead + " is silent") > 0);
        }
        TimeUnit.SECONDS.sleep(2); // with its start, time for many attempts to reach it
        nodes.start(dead);
        for (String id : others) {
            Waiting.await("relief of " + id, () -> countSaid(id, dead + " is heard") > 0);
        }
        nodes.awaitEqualLogs();

        for (String id : others) {
            List<String> about = nodes.said(id).stream()
                    .filter(line -> line.contains(" " + dead + " is "))
                    .toList();
            assertThat(about).as("what %s says about it", id).hasSize(2);
            assertThat(about.get(0)).contains(" WARN ").contains(dead + " is silent");
            assertThat(about.get(1)).contains(" INFO ").contains(dead + " is heard");
            assertThat(nodes.said(id))
                    .as("other complaints of %s", id)
                    .filteredOn(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                    .allMatch(line -> line.contains(" is silent") || line.contains("it is short of CPU"));
        }
    }

    @Test
    @Order(2)
    void garbageOnThePortChangesNothingAndSaysLittle() throws Exception {
        for (String id : nodes.ids()) {
            GarbageBytes.pourInto(nodes.port(id));
        }
        putAndGet("after garbage", "fine");
        assertThat(nodes.awaitLeader()).isEqualTo(leader);
        for (String id : nodes.ids()) {
            assertThat(nodes.process(id).isAlive()).isTrue();
            nodes.await("a warning of " + id, () -> countSaid(id, "closed the connection from") > 0);
            assertThat(nodes.said(id)).as(id).hasSizeLessThanOrEqualTo(10);
        }
    }

    private void putAndGet(String key, String value) throws Exception {
        try (Connection connection = nodes.connect()) {
            KeyValueClient client = new KeyValueClient(connection);
            Waiting.served(() -> client.startPut(key, value));
            assertThat(client.get(key)).contains(value);
        }
    }

    /** Whether a node has heard all its peers, and has taken back each warning that one of them is silent. */
    private boolean hearsAll(String id) throws Exception {
        return nodes.awaitStatus(id).peers().stream()
                        .allMatch(peer -> peer.node().equals(id) || peer.lastContactMs() >= 0)
                && countSaid(id, " is silent;")
                        <= nodes.said(id).stream()
                                .filter(line -> line.endsWith(" is heard") && line.contains(" INFO "))
                                .count();
    }

    private long countSaid(String id, String words) throws Exception {
        return nodes.said(id).stream().filter(line -> line.contains(words)).count();
    }

    private LocalTime time(String id, String words) throws Exception {
        String line = nodes.said(id).stream()
                .filter(said -> said.contains(words))
                .reduce((first, last) -> last)
                .orElseThrow(() -> new AssertionError(id + " never said" + words));
        return LocalTime.parse(line.substring(0, line.indexOf(' ')));
    }

    private static void assertUnanswered(CompletionStage<?> stage) {
        assertThatThrownBy(() -> join(stage))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfAny(UnavailableException.class, OutcomeUnknownException.class);
    }
}
