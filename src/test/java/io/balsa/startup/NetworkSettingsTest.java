package io.balsa.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.host.MissingAddressException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NetworkSettingsTest {
    private static final String NODE = """
            raft { cluster-id = c, node-id = n, peers.n = "pekko://raft@127.0.0.1:7051/user/raft" }
            """;

    @Test
    void aNodeListensAtTheConfiguredAddress() {
        assertThat(listening(NODE)).isEqualTo("127.0.0.1");
        assertThat(listening(NODE + "pekko.remote.artery.bind.hostname = 0.0.0.0"))
                .isEqualTo("0.0.0.0");
    }

    @Test
    void httpNeedsAnAddressOfThisMachineToo() {
        NodeConfig node = node(NODE + "raft { http.host = 198.51.100.7, anybody-on-the-network-may-do-anything = on }");

        assertThat(NetworkSettings.ofNode(node, false, Duration.ZERO).isEmpty()).isFalse();
        assertThatThrownBy(() -> NetworkSettings.ofNode(node, true, Duration.ZERO))
                .isInstanceOf(MissingAddressException.class)
                .hasMessageContaining("raft.http.host = 0.0.0.0");
    }

    /**
     * The client gets the file of a node in a container, or the configuration of an application with a Pekko Cluster.
     */
    @Test
    void aClientTakesNeitherPortNorClusterOfAnotherActorSystem() {
        Config application = ConfigFactory.load(ConfigFactory.parseString("""
                pekko {
                  actor.provider = cluster
                  extensions = ["an.Extension"]
                  coordinated-shutdown.exit-jvm = on
                  remote.artery {
                    canonical { hostname = 127.0.0.1, port = 2551 }
                    bind { hostname = 198.51.100.7, port = 2552 }
                  }
                }
                """));

        Config client = NetworkSettings.ofClient(application, List.of("pekko://raft@127.0.0.1:7051/user/raft"));

        Config artery = client.getConfig("pekko.remote.artery");
        assertThat(artery.getString("bind.hostname")).isEqualTo("127.0.0.1");
        assertThat(artery.getString("bind.port")).isEmpty();
        assertThat(artery.getInt("canonical.port")).isZero();
        assertThat(client.getString("pekko.actor.provider")).isEqualTo("remote");
        assertThat(client.getStringList("pekko.extensions")).doesNotContain("an.Extension");
        assertThat(client.getBoolean("pekko.coordinated-shutdown.exit-jvm")).isFalse();
    }

    private static String listening(String text) {
        return NetworkSettings.ofNode(node(text), false, Duration.ZERO).getString("pekko.remote.artery.bind.hostname");
    }

    private static NodeConfig node(String text) {
        return NodeConfig.of(ConfigFactory.parseString(text));
    }
}
