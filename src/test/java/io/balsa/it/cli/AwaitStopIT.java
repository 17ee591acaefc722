package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verb that a pod runs before it stops, with real nodes. {@code StopRuleTest} has its decisions. */
@Tag("light")
final class AwaitStopIT {
    @Test
    void aMemberWaitsForOneThatIsDownAndItsAnnouncementOutlastsTheVerb(@TempDir Path folder) throws Exception {
        try (Nodes nodes = new Nodes(folder, 3, Map.of())) {
            nodes.startLedByFirst(1, 2, 3);
            nodes.awaitNewestFormats();
            nodes.crash(3);
            CompletableFuture<Shell.Result> verb = CompletableFuture.supplyAsync(
                    () -> nodes.verb("--endpoints", nodes.url(2), "member", "await-stop", "node-2"),
                    task -> new Thread(task).start());
            Waiting.await(
                    "the announcement",
                    () -> nodes.get(1, "/api/v1/locks").text().contains("node-2"));
            assertThat(verb).isNotDone();
            nodes.startLedByFirst(3);

            Shell.Result result = Waiting.join(verb);

            assertThat(result.code()).isZero();
            assertThat(result.text()).isEqualTo("node-2 may stop: node-1, node-3 are a majority without it\n");
            assertThat(nodes.get(1, "/api/v1/locks").text()).contains("balsa/stopping/node-2");
        }
    }
}
