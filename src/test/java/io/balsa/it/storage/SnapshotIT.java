package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.LiveFolder;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.reply.AdminReply.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower is down while a few keys are written over and over: the log stays short, the follower comes back by a
 * snapshot, and a restart of all finds the same state.
 */
@Tag("light")
final class SnapshotIT {
    private static final int KEYS = 100;
    private static final int WRITES = 4000;
    private static final int AT_A_TIME = 100;
    private static final int VALUE = 2000;

    /** The log without compaction would be about twice as large. */
    private static final long MOST_LOG_BYTES = 4 << 20;

    @TempDir
    private Path folder;

    @Test
    void aFollowerComesBackByASnapshotAndAllComeBackFromTheirs() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(
                        folder,
                        "snapshot.max-log-size = 1 MiB",
                        "snapshot.retain-size = 256 KiB",
                        "snapshot.chunk-size = 8 KiB",
                        "storage.segment-size = 256 KiB",
                        "storage.tail-size = 1 MiB");
                NodesInTestJvm running = new NodesInTestJvm(nodes)) {
            running.startAll();
            String down = nodes.others(running.awaitLeader()).get(0);
            running.stop(down);
            overwrite(nodes);
            String leader = running.awaitLeader();
            nodes.await("a snapshot is taken", () -> nodes.awaitStatus(leader).snapshotIndex() > WRITES / 2);
            assertThat(logBytes(nodes.data(leader))).isLessThan(MOST_LOG_BYTES);
            Status before = nodes.awaitStatus(leader);

            running.start(down);

            nodes.await(
                    "it has caught up",
                    () -> nodes.status(down).map(Status::applied).orElse(0L) > WRITES);
            assertThat(nodes.awaitStatus(down).snapshotIndex()).isGreaterThanOrEqualTo(before.firstIndex() - 1);
            assertThat(nodes.awaitStatus(leader).term())
                    .as("no server stood for election meanwhile")
                    .isEqualTo(before.term());
            triggerAndInspect(nodes);
            restartAll(running);
            verify(nodes);
        }
    }

    private static void restartAll(NodesInTestJvm running) throws Exception {
        running.stopAll();
        running.startAll();
        running.awaitLeader();
    }

    private static void overwrite(NodeProcesses nodes) {
        try (Connection connection = nodes.connect()) {
            KeyValueClient client = served(connection);
            for (int i = 0; i < WRITES; i += AT_A_TIME) {
                List<CompletableFuture<Applied>> open = new ArrayList<>();
                IntStream.range(i, i + AT_A_TIME)
                        .forEach(one -> open.add(
                                client.startPut("key-" + one % KEYS, value(one)).toCompletableFuture()));
                open.forEach(CompletableFuture::join);
            }
        }
    }

    private static KeyValueClient served(Connection connection) {
        KeyValueClient client = new KeyValueClient(connection);
        Waiting.served(() -> client.startGet("key-0", Consistency.LINEARIZABLE));
        return client;
    }

    private static String value(int i) {
        return "value-" + i + "-" + "x".repeat(VALUE);
    }

    private static void triggerAndInspect(NodeProcesses nodes) throws Exception {
        Shell.Result triggered = nodes.verb("-o", "json", "snapshot", "trigger");
        assertThat(triggered.code()).as(triggered.err()).isZero();
        Shell.Result listed = nodes.verb("-o", "text", "snapshot", "list");
        String table = new String(listed.out(), StandardCharsets.UTF_8);
        assertThat(table.lines()).hasSizeGreaterThanOrEqualTo(nodes.ids().size());
        Shell.Result inspected = nodes.verb("-o", "json", "snapshot", "inspect");
        assertThat(new String(inspected.out(), StandardCharsets.UTF_8)).contains("machineBytes", "members");
    }

    private static void verify(NodeProcesses nodes) throws Exception {
        try (Connection connection = nodes.connect()) {
            KeyValueClient client = served(connection);
            for (int key = 0; key < KEYS; key++) {
                assertThat(client.get("key-" + key)).contains(value(WRITES - KEYS + key));
            }
        }
    }

    private static long logBytes(Path data) throws Exception {
        return LiveFolder.files(data).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }
}
