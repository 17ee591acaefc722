package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.cli.InProcessClient.Ended;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools for data folders on the folder of a node that ran, and a node on the folder that they leave. */
@Tag("light")
final class OfflineToolsIT {
    private static final String NODE = "node-1";

    @TempDir
    private Path folder;

    private Nodes nodes;
    private String data;

    @BeforeEach
    void start() throws Exception {
        nodes = new Nodes(folder, 1, Map.of());
        data = folder.resolve("node-1/main").toString();
        nodes.start(1);
        nodes.awaitReady(1);
        assertThat(nodes.verb("put", "greeting", "hello").code()).isZero();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void theToolsAgreeWithTheNode() throws Exception {
        assertThat(script("log", "verify", "--data", data).code()).as("in use").isEqualTo(7);
        nodes.crash(1);

        assertThat(text(tool("log", "verify", "--data", data))).contains("torn tail", "none", "intact");
        assertThat(text(tool("log", "dump", "--data", data))).contains("put greeting hello");
        assertThat(text(tool("log", "repair", "--data", data))).startsWith("nothing to repair");
        String file = folder.resolve("node-1.backup").toString();
        assertThat(tool("backup", "save", "--with-deleted-data", file, "--data", data)
                        .code())
                .isZero();

        String conf = conf("http");
        assertThat(tool("--config", conf, "recover", "--data", data).code()).isEqualTo(7);
        assertThat(tool("--config", conf, "recover", "--data", data, "--i-accept-data-loss")
                        .code())
                .isZero();
        assertThat(greeting()).isEqualTo("hello\n");

        assertThat(restored(file)).isEqualTo("hello\n");
    }

    /** Restores the backup for another cluster, and returns the greeting that its node then has. */
    private String restored(String file) throws Exception {
        String other = folder.resolve("other").toString();
        nodes.set("raft.cluster-id", "restored");
        nodes.set("raft.data-dir", other);
        String[] where = {"--data", other, "--node", NODE, "--new-cluster-id", "restored"};
        List<String> line = new ArrayList<>(List.of("--config", conf("restored"), "backup", "restore", file));
        line.addAll(List.of(where));
        Ended restored = tool(line.toArray(String[]::new));
        assertThat(restored.code()).as(restored.err()).isZero();
        return greeting();
    }

    private String conf(String cluster) throws IOException {
        return Files.writeString(
                        folder.resolve(cluster + ".conf"),
                        "raft { cluster-id = %s, node-id = node-1, peers.node-1 = \"%s\" }"
                                .formatted(cluster, nodes.address(1)))
                .toString();
    }

    private String greeting() throws Exception {
        nodes.start(1);
        nodes.awaitReady(1);
        Ended greeting = tool("--endpoints", nodes.endpoint(1), "get", "greeting");
        nodes.crash(1);
        return text(greeting);
    }

    private static Ended tool(String... arguments) {
        return InProcessClient.run(Shell.HOME, arguments);
    }

    private static Shell.Result script(String... arguments) throws Exception {
        List<String> line =
                new ArrayList<>(List.of(Shell.HOME.resolve("bin/client.sh").toString()));
        line.addAll(List.of(arguments));
        return Shell.run(line.toArray(String[]::new));
    }

    private static String text(Ended ended) {
        return new String(ended.out(), StandardCharsets.UTF_8);
    }
}
