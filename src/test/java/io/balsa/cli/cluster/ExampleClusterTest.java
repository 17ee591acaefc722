package io.balsa.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.ClientConfig;
import io.balsa.it.fixture.Ports;
import io.balsa.protocol.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which cluster the client asks when no option names one. */
final class ExampleClusterTest {
    private static final Target OF_EXAMPLE = new Target("demo", "main");
    private static final Target OF_ANY_CLUSTER = new Target("", "main");

    @TempDir
    private Path home;

    private ServerSocket first;
    private ServerSocket second;

    @BeforeEach
    void open() throws IOException {
        first = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
        second = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
        configure("demo", "127.0.0.1");
    }

    @AfterEach
    void close() throws IOException {
        first.close();
        second.close();
    }

    @Test
    void acceptsAnyClusterAtTheOnlyOpenAddress() throws IOException {
        second.close();

        assertThat(target()).isEqualTo(OF_ANY_CLUSTER);
        assertThat(ExampleCluster.leadsTo(address("127.0.0.1", first), home, Map.of()))
                .isTrue();
    }

    @Test
    void asksOnlyTheExampleWhenSeveralNodesRun() throws IOException {
        assertThat(target()).isEqualTo(OF_EXAMPLE);
        assertThat(ExampleCluster.leadsTo(address("127.0.0.1", first), home, Map.of()))
                .isFalse();

        first.close();
        second.close();
        assertThat(target()).as("no node runs").isEqualTo(OF_EXAMPLE);
    }

    @Test
    void checksTheIdOfEveryOtherCluster() throws IOException {
        second.close();
        configure("shop", "127.0.0.1");
        assertThat(target()).isEqualTo(new Target("shop", "main"));

        configure("demo", "node-2.example.invalid");
        assertThat(target()).as("a node on another machine").isEqualTo(OF_EXAMPLE);
    }

    @Test
    void anotherClusterInTheEnvironmentOrNoConfigurationLeadsElsewhere() throws IOException {
        second.close();
        String address = address("127.0.0.1", first);

        assertThat(ExampleCluster.leadsTo(address, home, Map.of("RAFT_ENDPOINTS", "127.0.0.1:1")))
                .isFalse();
        Files.writeString(home.resolve("conf/cluster.conf"), "raft {");
        assertThat(ExampleCluster.leadsTo(address, home, Map.of())).isFalse();
        Files.delete(home.resolve("conf/cluster.conf"));
        assertThat(ExampleCluster.leadsTo(address, home, Map.of())).isFalse();
    }

    /** {@code conf/cluster.conf} is still the example that this class knows. */
    @Test
    void theDeliveredConfigurationIsTheExample() {
        ClientConfig delivered = ClientConfig.load(Path.of("conf/cluster.conf"), Map.of());

        assertThat(delivered.clusterId()).isEqualTo(ExampleCluster.ID);
    }

    @Test
    void developmentNodesBelongToIt() {
        assertThat(List.of("demo", "dev", "dev-7061")).allMatch(ExampleCluster::isExample);
        assertThat(List.of("shop", "development", "")).noneMatch(ExampleCluster::isExample);
    }

    private void configure(String cluster, String hostOfSecond) throws IOException {
        Files.createDirectories(home.resolve("conf"));
        Files.writeString(home.resolve("conf/cluster.conf"), """
                raft { cluster-id = %s, peers { n1 = "%s", n2 = "%s" } }
                """.formatted(
                        cluster, address("127.0.0.1", first), address(hostOfSecond, second)));
    }

    private static String address(String host, ServerSocket socket) {
        return "pekko://raft@" + host + ":" + socket.getLocalPort() + "/user/raft";
    }

    private Target target() {
        ClientConfig config = ClientConfig.load(home.resolve("conf/cluster.conf"), Map.of());
        return ExampleCluster.orDevelopmentNode(ClusterAddresses.of(config)).target();
    }
}
