package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.it.fixture.Ports;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration of {@code bin/node.sh --dev}, and what it says when a port is in use. */
final class DevelopmentNodeTest {
    @Test
    void isAClusterOfOneAtTheUsualPortsOfLoopback() {
        NodeConfig config = node(DevelopmentNode.DEFAULT_PORT, Map.of()).config();

        assertThat(config.settings().address()).isEqualTo("pekko://raft@127.0.0.1:7051/user/raft");
        assertThat(config.settings().bootstrap().members()).containsOnlyKeys(NodeId.of("dev"));
        assertThat(config.settings().dataDir()).isEqualTo(Path.of("data/dev/main"));
        assertThat(config.http().isLoopback()).isTrue();
        assertThat(config.http().port()).isEqualTo(8051);
    }

    @Test
    void anotherPortHasANameAndDataOfItsOwn() {
        Settings settings = node(7061, Map.of()).config().settings();

        assertThat(settings.clusterId()).isEqualTo("dev-7061");
        assertThat(settings.dataDir()).isEqualTo(Path.of("data/dev-7061/main"));
    }

    @Test
    void theEnvironmentChangesOnlyOtherSettings() {
        Settings settings = node(
                        7061,
                        Map.of(
                                "RAFT_NODE_ID", "node-1",
                                "RAFT_HTTP_HOST", "0.0.0.0",
                                "RAFT_DATA_DIR", "/elsewhere",
                                "RAFT_HEARTBEAT_INTERVAL", "50 ms"))
                .config()
                .settings();

        assertThat(settings.nodeId()).isEqualTo(NodeId.of("dev-7061"));
        assertThat(settings.dataDir()).isEqualTo(Path.of("/elsewhere/dev-7061/main"));
        assertThat(settings.timing().heartbeat()).isEqualTo(Duration.ofMillis(50));
        assertThatThrownBy(() -> node(7061, Map.of("RAFT_HEARTBEAT_INTERVAL", "soon")))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining("RAFT_HEARTBEAT_INTERVAL");
    }

    @Test
    void temporaryDataIsInANewFolderWhateverTheEnvironmentSays() {
        Map<String, String> environment = Map.of("RAFT_DATA_DIR", "/elsewhere");
        Path one = new DevelopmentNode(7061, true, Map.of(), environment, warning -> {})
                .config()
                .settings()
                .dataDir();
        Path other = new DevelopmentNode(7061, true, Map.of(), environment, warning -> {})
                .config()
                .settings()
                .dataDir();

        assertThat(one).isNotEqualTo(other).doesNotExist();
        assertThat(one.startsWith(System.getProperty("java.io.tmpdir"))).isTrue();
    }

    @Test
    void aPortInUseIsNamedWithOneThatIsFree() throws IOException {
        int free = Ports.free();
        int taken = Ports.free();
        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            String expected =
                    "127\\.0\\.0\\.1:" + other.getLocalPort() + " is in use\\..* node\\.sh --dev --port 7\\d{3}";

            assertThat(refusal(taken, free)).get().asString().matches(expected);
            assertThat(refusal(free, taken)).get().asString().matches(expected);
        }
        assertThat(refusal(free, taken)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "lots=6:auction.Hose, 6, is not found. Write the whole name of the class",
        "lots=6:java.lang.String, 6, is no state machine",
        "lots=auction.House, 2, write accounts=12 or lots=6:auction.House",
        "lots=6:, 2, is not COUNT or COUNT:CLASS"
    })
    void aWrongSetIsRefused(String set, int code, String problem) {
        StringWriter errors = new StringWriter();

        int ended = NodeCommand.commandLine()
                .setErr(new PrintWriter(errors))
                .execute("--dev", "--temporary", "--check", "--shards", set);

        assertThat(errors.toString()).contains(problem);
        assertThat(ended).isEqualTo(code);
    }

    private static Optional<String> refusal(int port, int http) {
        return node(port, Map.of("RAFT_HTTP_PORT", Integer.toString(http))).refusal();
    }

    private static DevelopmentNode node(int port, Map<String, String> environment) {
        return new DevelopmentNode(port, false, Map.of(), environment, warning -> {});
    }
}
