package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs that visit all shards stay short and quick when nodes are down, and those that retry see a removal. */
final class ToolsInAnOutageIT {
    private static final int SHARDS = 12;
    private static final Map<String, Object> SET =
            Map.of("raft.shards.lots.count", SHARDS, "raft.shards.lots.state-machine", KeyValueMachine.class.getName());

    @TempDir
    private Path folder;

    private Nodes started(int count) throws Exception {
        Nodes nodes = Nodes.started(folder, count, SET);
        Waiting.await(
                "all shards serve", () -> nodes.verb("--set", "lots", "scan").code() == 0);
        return nodes;
    }

    @Test
    void verifyAndBackupReportAnOutageOfManyShardsOnce() throws Exception {
        try (Nodes nodes = started(3)) {
            nodes.crash(3);
            Waiting.await(
                    "one line for all shards",
                    () -> nodes.verb("verify")
                            .err()
                            .contains("not compared: node-3 (unreachable) (this applies to 12 shards of lots)"));

            nodes.crash(2);
            Waiting.await(
                    "the loss of all leaders",
                    () -> nodes.verb("--timeout", "1s", "shard", "list").text().contains("12 without a leader"));
            Shell.Result backup = nodes.verb("--timeout", "3s", "backup", "save", folder + "/backup");

            assertThat(backup.code()).isEqualTo(3);
            assertThat(backup.err()).contains("not saved: 12 shards of lots").hasLineCount(6);
            assertThat(backup.millis()).as("it does not wait for each shard").isLessThan(SHARDS * 3_000);
        }
    }

    @Test
    void electEndsWhenItsSetIsRemoved() throws Exception {
        try (Nodes nodes = started(1)) {
            Path elected = folder.resolve("elected");
            CompletableFuture<Shell.Result> elect = CompletableFuture.supplyAsync(
                    () -> nodes.verb("--set", "lots", "elect", "boss", "--", "touch", elected.toString()));
            Waiting.await("the first term", () -> Files.exists(elected));

            nodes.verb("shard", "remove", "lots", "--i-accept-data-loss");

            assertThat(elect).succeedsWithin(Duration.ofMinutes(1));
            assertThat(elect.join().err()).contains("error: the set of shards \"lots\" was removed");
        }
    }
}
