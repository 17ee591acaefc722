package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.history.Operation;
import io.balsa.history.Operation.CompareAndSet;
import io.balsa.history.Operation.Verdict;
import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients contend for a few keys while the leader is killed, or stands still until there is another one; then it comes
 * back. Half of them are actor clients, and half use HTTP. Half of each kind were told of one node only, so that they
 * stay with a leader that stands still. What they were told must fit some order in which one operation was done at a
 * time (linearizability). {@code -Dbalsa.linear.rounds=100} runs it long.
 */
@Tag("long")
final class LinearizableIT {
    private static final int ROUNDS = Integer.getInteger("balsa.linear.rounds", 2);
    private static final int CLIENTS = 24;

    /** In a short run the clients leave the processor to starting nodes, and still write while a leader is frozen. */
    private static final Duration PAUSE = Duration.ofMillis(ROUNDS > 2 ? 0 : 50);

    private static final int CALM_MILLIS = 700;
    private static final int FROZEN_MILLIS = 200;

    /**
     * With this setting a leader that was frozen takes long to doubt its leadership, while others may be elected much
     * earlier.
     */
    private static final String PATIENT_LEADERS = "election-timeout.max = 1500 ms";

    private static final Config CONFIG =
            ConfigFactory.parseString("raft.client.timeout = 2 s").withFallback(ConfigFactory.load());

    @TempDir
    private Path folder;

    @Test
    void operationsAreLinearizableWhileLeadersChange() throws Exception {
        List<ContendingClient.Note> notes;
        try (NodeProcesses nodes = new NodeProcesses(folder, PATIENT_LEADERS)) {
            List<String> http = new ArrayList<>();
            for (String id : nodes.ids()) {
                http.add(nodes.serveHttp(id));
            }
            nodes.startAll();
            nodes.awaitLeader();
            List<Connection> connections = connect(nodes, http);
            try (ContendingClients contendingClients = new ContendingClients(connections, CLIENTS, PAUSE)) {
                trouble(nodes);
                notes = contendingClients.end();
                assertEachIsAnswered(contendingClients, connections);
            }
        }
        judge(notes);
    }

    private static List<Connection> connect(NodeProcesses nodes, List<String> http) {
        List<Connection> connections = new ArrayList<>();
        for (String id : nodes.ids()) {
            connections.add(nodes.connect(CONFIG));
            connections.add(nodes.connect(CONFIG, id));
        }
        for (String endpoint : http) {
            connections.add(Connection.open(http, NodeProcesses.TARGET, CONFIG));
            connections.add(Connection.open(List.of(endpoint), NodeProcesses.TARGET, CONFIG));
        }
        return connections;
    }

    private static void assertEachIsAnswered(ContendingClients contendingClients, List<Connection> connections)
            throws Exception {
        for (Connection connection : connections) {
            assertThat(count(contendingClients.end(connection), Operation.Get.class))
                    .as("reads that connection %s has got an answer to", connections.indexOf(connection))
                    .isPositive();
        }
    }

    private void trouble(NodeProcesses nodes) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            TimeUnit.MILLISECONDS.sleep(CALM_MILLIS);
            String leader = nodes.awaitLeader();
            nodes.kill(leader);
            nodes.awaitLeader();
            nodes.start(leader);
            TimeUnit.MILLISECONDS.sleep(CALM_MILLIS);
            String next = nodes.awaitLeader();
            nodes.freeze(next);
            Waiting.await("another leader", () -> nodes.others(next).stream().anyMatch(nodes::leads));
            TimeUnit.MILLISECONDS.sleep(FROZEN_MILLIS);
            nodes.thaw(next);
        }
        TimeUnit.MILLISECONDS.sleep(CALM_MILLIS);
        nodes.awaitLeader();
    }

    private static void judge(List<ContendingClient.Note> notes) {
        ContendingClients.judge(notes);
        assertThat(count(notes, Operation.Get.class)).isGreaterThan(50);
        assertThat(count(notes, Operation.Put.class)).isGreaterThan(50);
        assertThat(notes)
                .filteredOn(note ->
                        note.operation().action() instanceof CompareAndSet cas && cas.verdict() == Verdict.SWAPPED)
                .hasSizeGreaterThan(10);
    }

    private static long count(List<ContendingClient.Note> notes, Class<?> kind) {
        return notes.stream()
                .filter(note -> kind.isInstance(note.operation().action()))
                .count();
    }
}
