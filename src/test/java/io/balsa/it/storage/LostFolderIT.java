package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data folders are removed under running nodes, whose state is on disk. */
@Tag("light")
final class LostFolderIT {
    private static final String KEYS = "/api/v1/kv/";

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    @Test
    void theOthersGoOnWithoutTheLeaderAndABackupSavesAllWhenAllAreLost() throws Exception {
        start();
        int first = nodes.awaitLeader();
        remove(first);
        int other = first % 3 + 1;
        Waiting.await(
                "the others take writes",
                () -> nodes.put(other, KEYS + "late", "3").status() < 300);
        // The followers alone can commit that write, before the leader has handed over.
        Waiting.await("another leader", () -> nodes.awaitLeader() != first);
        int second = nodes.awaitLeader();
        assertThat(second).isNotEqualTo(first);

        remove(6 - first - second);
        remove(second);

        assertThat(nodes.verb("--timeout", "2s", "put", "refused", "4").code()).isNotZero();
        for (int node = 1; node <= 3; node++) {
            awaitAlarm(node);
        }
        assertThat(nodes.verb("diagnose").text()).contains("folder-lost", "backup save");
        Shell.Result refused = nodes.verb("--timeout", "5s", "backup", "save", folder + "/live");
        assertThat(refused.err()).contains("folder is lost", "--with-deleted-data");
        done("backup", "save", "--with-deleted-data", folder + "/with-leader");
        nodes.crash(second);
        done("--timeout", "5s", "backup", "save", "--with-deleted-data", folder + "/without-leader");
        assertThat(folder.resolve("old")).isEmptyDirectory();
        assertRestored("with-leader");
        assertRestored("without-leader");
    }

    private void start() throws Exception {
        nodes = Nodes.started(folder.resolve("old"), 3, Map.of("raft.store.key-values", "disk"));
        nodes.awaitNewestFormats();
        done("put", "in-snapshot", "1");
        for (int node = 1; node <= 3; node++) {
            assertThat(nodes.get(node, KEYS + "in-snapshot").text()).isEqualTo("1");
            assertThat(nodes.post(node, "/api/v1/snapshot", "").status()).isLessThan(300);
        }
        done("put", "in-log", "2");
    }

    private void awaitAlarm(int node) throws Exception {
        Waiting.await("node-" + node + " has the alarm", () -> {
            HttpCaller.Answer health = nodes.get(node, "/health");
            return health.status() == 503 && health.text().contains("folder-lost");
        });
        assertThat(nodes.get(node, "/ready").status()).isEqualTo(503);
        assertThat(nodes.get(node, "/alive").status()).isEqualTo(200);
    }

    private void assertRestored(String backup) throws Exception {
        nodes.close();
        Path data = folder.resolve("from-" + backup);
        nodes = new Nodes(data, 1, Map.of("raft.store.key-values", "disk"));
        String peers = "node-1=" + nodes.endpoint(1);
        String file = folder.resolve(backup).toString();
        done("backup", "restore", file, "--data=" + data, "--node=node-1", "--new-cluster-id=new", "--peers=" + peers);
        nodes.set("raft.cluster-id", "new");
        nodes.start(1);
        nodes.awaitReady(1);
        assertThat(nodes.get(1, KEYS + "in-snapshot").text()).isEqualTo("1");
        assertThat(nodes.get(1, KEYS + "in-log").text()).isEqualTo("2");
        assertThat(nodes.get(1, KEYS + "late").text()).isEqualTo("3");
    }

    private void done(String... line) {
        Shell.Result result = nodes.verb(line);
        assertThat(result.code()).as("%s", result).isZero();
    }

    /** Takes the folder away in one step, because its node may be writing into it. */
    private void remove(int node) throws IOException {
        Path aside = Files.move(folder.resolve("old/node-" + node), folder.resolve("aside"));
        List<Path> all;
        try (Stream<Path> files = Files.walk(aside)) {
            all = files.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : all) {
            Files.deleteIfExists(file);
        }
    }
}
