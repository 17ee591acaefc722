package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell.Result;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of the client while nodes are down. */
@Tag("light")
final class OutageIT {
    @TempDir
    private Path folder;

    @Test
    void reportsWhatWasNotDone() throws Exception {
        try (Nodes nodes = Nodes.started(folder, 3, Map.of())) {
            assertThat(nodes.verb("put", "before", "1").code()).isZero();
            int first = nodes.awaitLeader();

            nodes.crash(first);
            assertThat(nodes.verb("put", "after", "2").code()).isZero();
            int second = nodes.awaitLeader();
            assertThat(status(nodes))
                    .contains("\"quorum\":\"ok\"")
                    .containsPattern("\"id\":\"node-" + first + "\",[^}]*\"state\":\"unreachable\"");
            int last = 1 + 2 + 3 - first - second;
            assertThat(stale(nodes, last, "--max-age", "10s").text()).isEqualTo("1");

            nodes.crash(second);
            assertOnlyStaleReadsAreServed(nodes, last);

            nodes.start(first);
            nodes.awaitReady(first, last);
            assertThat(nodes.verb("get", "after").text()).isEqualTo("2\n");
            assertThat(nodes.verb("get", "never").code()).isEqualTo(1);
        }
    }

    private static void assertOnlyStaleReadsAreServed(Nodes nodes, int alone) {
        assertUnavailable(nodes.verb("--timeout", "1s", "put", "never", "3"));
        assertUnavailable(nodes.verb("--timeout", "1s", "get", "before"));
        assertThat(nodes.verb("get", "before", "--consistency", "stale").text()).isEqualTo("1\n");
        assertThat(status(nodes)).contains("\"quorum\":\"lost\"");

        Result tooOld = stale(nodes, alone, "--timeout", "2s", "--max-age", "1ms");
        assertThat(tooOld.code()).isEqualTo(3);
        assertThat(tooOld.err()).contains(" ms old, older than it may be");
    }

    private static String status(Nodes nodes) {
        Result status = nodes.verb("-o", "json", "status");
        assertThat(status.code()).as(status.err()).isZero();
        return status.text();
    }

    private static Result stale(Nodes nodes, int number, String... more) {
        List<String> line = new ArrayList<>(List.of("--endpoints", nodes.endpoint(number), "-o", "text"));
        line.addAll(List.of("get", "before", "--consistency", "stale"));
        line.addAll(List.of(more));
        return nodes.verb(line.toArray(String[]::new));
    }

    @Test
    void noAnswerIsCodeThreeWithinTheTimeout() throws Exception {
        NodeProcesses nodes = new NodeProcesses(folder);

        assertUnavailable(nodes.client("--timeout", "500ms", "status"));
        assertUnavailable(nodes.verb("--timeout", "500ms", "session", "open"));
        assertUnavailable(nodes.verb("--timeout", "500ms", "subscribe", "--from", "1"));
    }

    private static void assertUnavailable(Result result) {
        assertThat(result.code()).as(result.err()).isEqualTo(3);
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]+\n");
        assertThat(result.millis()).isLessThan(30_000);
    }
}
