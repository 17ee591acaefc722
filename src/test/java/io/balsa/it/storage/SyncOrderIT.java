package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.it.fixture.CounterClients;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.SyncOrder;
import io.balsa.it.fixture.Waiting;
import io.balsa.storage.HistoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system calls of nodes while one command at a time is under way, while many are, and while none is. */
final class SyncOrderIT {
    private static final String UNSYNCED = "node-3";
    private static final int WRITES = 100;
    private static final int CLIENTS = 50;
    private static final int SHARED_WRITES = 1500;
    private static final long IDLE_MILLIS = 2000;
    private static final List<String> SYNCS =
            List.of("-D", "-f", "--seccomp-bpf", "-ttt", "-e", "trace=fdatasync,fsync");
    private static final Pattern SYNC = Pattern.compile("\\d+ +(\\d+)\\.(\\d{3})\\d* f(?:data)?sync\\(.*");

    @TempDir
    private Path folder;

    @Test
    void everyAcknowledgementFollowsTheSyncThatCoversItUnlessSyncsAreOff() throws Exception {
        assumeTrue(Shell.run("sh", "-c", "command -v strace").code() == 0, "skipped, there is no strace here");
        try (NodeProcesses nodes = new NodeProcesses(folder)) {
            // This node shows that the check can fail, so it must not lead.
            nodes.set(UNSYNCED, "raft { storage.sync = off, priority = 0 }");
            for (String id : nodes.ids()) {
                nodes.trace(id, SyncOrder.OPTIONS, trace(id));
            }
            nodes.startAll();
            nodes.awaitLeader();
            write(nodes, 1);
            nodes.awaitEqualLogs();
            assertThat(end(nodes, UNSYNCED).violations()).isNotEmpty();

            // Of two nodes, each write needs the one that follows, also when the leader changes.
            write(nodes, WRITES);
            int acknowledgements = 0;
            for (String id : nodes.others(UNSYNCED)) {
                SyncOrder order = end(nodes, id);
                assertThat(order.violations()).as(id).isEmpty();
                acknowledgements += order.acknowledgements();
            }
            assertThat(acknowledgements).isGreaterThanOrEqualTo(WRITES);
        }
    }

    /** In CI, {@code CostTest} counts the syncs under load, and {@code PredecessorFaultsTest} those of idle nodes. */
    @Test
    @Tag("soak")
    void manyClientsShareASyncAndAnIdleNodeSyncsNothing() throws Exception {
        assumeTrue(Shell.run("sh", "-c", "command -v strace").code() == 0, "skipped, there is no strace here");
        try (NodeProcesses nodes = new NodeProcesses(folder, 2, NodeProcesses.NO_VERIFICATION)) {
            nodes.ids().forEach(id -> nodes.trace(id, SYNCS, trace(id)));
            nodes.startAll();
            String leader = nodes.awaitLeader();
            long busy = System.currentTimeMillis();
            try (Connection connection = served(nodes);
                    CounterClients counterClients = CounterClients.of(connection, "shared", CLIENTS)) {
                counterClients.awaitMore(SHARED_WRITES);
                counterClients.stop();
            }
            long done = System.currentTimeMillis();
            long idle = awaitIdleTime(nodes);

            Map<String, Pattern> ends = new TreeMap<>();
            nodes.ids().forEach(id -> ends.put(id, endOf(nodes.process(id), "killed by SIGKILL")));
            nodes.killAll();
            for (String id : nodes.ids()) {
                awaitTrace(id, ends.get(id));
                long shared = syncs(id, busy, done);
                assertThat(shared).as("syncs of %s, %s leads", id, leader).isBetween(1L, SHARED_WRITES / 2L);
                assertThat(syncs(id, idle, idle + IDLE_MILLIS))
                        .as("syncs of %s while idle", id)
                        .isZero();
            }
        }
    }

    /**
     * Returns when a time without a new term has begun. An election, with its syncs, is no idle time. Neither is the
     * time until a node has saved its last commit index in its history, which it does up to half a second later.
     */
    private static long awaitIdleTime(NodeProcesses nodes) throws Exception {
        AtomicLong begin = new AtomicLong();
        AtomicReference<List<ByteBuffer>> previous = new AtomicReference<>(List.of());
        nodes.await("a time without an election", () -> {
            List<ByteBuffer> earlier = previous.getAndSet(histories(nodes));
            String leader = nodes.awaitLeader();
            long term = nodes.awaitStatus(leader).term();
            nodes.awaitEqualLogs();
            begin.set(System.currentTimeMillis());
            TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
            return earlier.equals(histories(nodes))
                    && nodes.leads(leader)
                    && nodes.ids().stream().allMatch(id -> nodes.awaitStatus(id).term() == term);
        });
        return begin.get();
    }

    private static List<ByteBuffer> histories(NodeProcesses nodes) throws IOException {
        List<ByteBuffer> files = new ArrayList<>();
        for (String id : nodes.ids()) {
            files.add(ByteBuffer.wrap(Files.readAllBytes(nodes.data(id).resolve(HistoryStore.FILE))));
        }
        return files;
    }

    private static Connection served(NodeProcesses nodes) {
        Connection connection = nodes.connect();
        Waiting.served(() -> new KeyValueClient(connection).startGet("k", Consistency.LINEARIZABLE));
        return connection;
    }

    private long syncs(String id, long from, long to) throws IOException {
        return Files.readAllLines(trace(id)).stream()
                .map(SYNC::matcher)
                .filter(Matcher::matches)
                .mapToLong(line -> Long.parseLong(line.group(1) + line.group(2)))
                .filter(millis -> millis >= from && millis < to)
                .count();
    }

    private static void write(NodeProcesses nodes, int count) throws Exception {
        try (Connection connection = served(nodes)) {
            KeyValueClient client = new KeyValueClient(connection);
            for (int i = 0; i < count; i++) {
                client.put("k" + i, "v");
            }
        }
    }

    private SyncOrder end(NodeProcesses nodes, String id) throws Exception {
        Pattern last = endOf(nodes.process(id), "exited with 0");
        assertThat(nodes.stop(id)).isZero();
        awaitTrace(id, last);
        return SyncOrder.in(trace(id));
    }

    private static Pattern endOf(Process process, String how) {
        return Pattern.compile("(?m)^" + process.pid() + " +[0-9. ]*\\+\\+\\+ " + how);
    }

    private void awaitTrace(String id, Pattern last) throws Exception {
        Waiting.await(
                "the end of the trace",
                () -> last.matcher(Files.readString(trace(id))).find());
    }

    private Path trace(String id) {
        return folder.resolve(id + ".trace");
    }
}
