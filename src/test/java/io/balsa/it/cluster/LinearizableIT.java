package io.balsa.it.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.history.Operation;
import io.balsa.history.Operation.CompareAndSet;
import io.balsa.history.Operation.Verdict;
import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients contend for a few keys while the leader is killed, or stands still until there is another one; then it comes
 * back. Half of them are actor clients, and half use HTTP. Most of each kind were told of one node only, so that they
 * stay with a leader that stands still. What they were told must fit some order in which one operation was done at a
 * time (linearizability). {@code -Dbalsa.linear.rounds=100} runs it long.
 */
@Timing
final class LinearizableIT {
    private static final int ROUNDS = Integer.getInteger("balsa.linear.rounds", 1);
    private static final int CLIENTS = 16;

    /** In a short run the clients leave the processor to starting nodes, and still write while a leader is frozen. */
    private static final Duration PAUSE = Duration.ofMillis(ROUNDS > 2 ? 0 : 200);

    /** So many writes pass a frozen leader by, so that most of its values are old when it wakes up. */
    private static final int MISSED_WRITES = 10;

    /**
     * With this setting a leader that was frozen takes long to doubt its leadership, while others may be elected much
     * earlier.
     */
    private static final String PATIENT_LEADERS = "election-timeout.max = 1500 ms";

    /** Shorter than a fault, so that the history has operations with an unknown outcome. */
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
            notes = contend(nodes, connect(nodes, http));
        }
        ContendingClients.judge(notes);
    }

    private static List<Connection> connect(NodeProcesses nodes, List<String> http) {
        List<Connection> connections = new ArrayList<>();
        connections.add(nodes.connect(CONFIG));
        nodes.ids().forEach(id -> connections.add(nodes.connect(CONFIG, id)));
        connections.add(Connection.open(http, NodeProcesses.TARGET, CONFIG));
        http.forEach(endpoint -> connections.add(Connection.open(List.of(endpoint), NodeProcesses.TARGET, CONFIG)));
        return connections;
    }

    private static List<ContendingClient.Note> contend(NodeProcesses nodes, List<Connection> connections)
            throws Exception {
        try (ContendingClients clients = new ContendingClients(connections, CLIENTS, PAUSE)) {
            clients.awaitEachIsAnswered();
            for (int round = 0; round < ROUNDS; round++) {
                freezeTheLeader(nodes, clients);
                killTheLeader(nodes, clients);
            }
            awaitEnoughToJudge(clients);
            return clients.end();
        }
    }

    /** The clients that know only the leader must come back with it. */
    private static void killTheLeader(NodeProcesses nodes, ContendingClients clients) throws Exception {
        String leader = nodes.awaitLeader();
        nodes.kill(leader);
        nodes.awaitLeader();
        nodes.start(leader);
        clients.awaitEachIsAnswered();
    }

    private static void freezeTheLeader(NodeProcesses nodes, ContendingClients clients) throws Exception {
        String leader = nodes.awaitLeader();
        nodes.freeze(leader);
        Waiting.await("another leader", () -> nodes.others(leader).stream().anyMatch(nodes::leads));
        clients.awaitWrites(MISSED_WRITES);
        nodes.thaw(leader);
        clients.awaitEachIsAnswered();
    }

    private static void awaitEnoughToJudge(ContendingClients clients) throws Exception {
        clients.awaitMoreThan(50, "reads", Operation.Get.class::isInstance);
        clients.awaitMoreThan(50, "writes", Operation.Put.class::isInstance);
        clients.awaitMoreThan(
                10, "swaps", action -> action instanceof CompareAndSet cas && cas.verdict() == Verdict.SWAPPED);
    }
}
