package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.show.EffectiveConfig;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings for access to a node, and those that they require. */
@Tag("long")
final class AccessTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.1.9", "localhost", "::1", "[::1]"})
    void onLoopbackNoAuthenticationIsNeeded(String host) {
        assertThat(node("raft.http.host = \"" + host + "\"").http().access().asks())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft.http.token-file = t",
                "raft.http.tls = on",
                "raft.tls.enabled = on",
                "raft.tls.secret-file = s"
            })
    void anyProtectionCoversReadsOverHttpEvenWithTheOptOut(String protection) {
        HttpSettings.Access access = node(protection + ", raft.anybody-on-the-network-may-do-anything = on")
                .http()
                .access();

        assertThat(access.asks()).isTrue();
        assertThat(access.readers()).isTrue();
        assertThat(node(protection + ", raft.http.protect-reads = off")
                        .http()
                        .access()
                        .readers())
                .isFalse();
    }

    @Test
    void theFormerNameOfTheOptOutIsAnErrorThatNamesTheNewOne() {
        assertThatThrownBy(() -> node("raft.http.anybody-on-the-network-may-do-anything = on"))
                .hasMessageContaining("Did you mean raft.anybody-on-the-network-may-do-anything?");
        assertThatThrownBy(() -> NodeConfig.of(
                        node("").actorSystemConfig(), Map.of("RAFT_HTTP_ANYBODY_ON_THE_NETWORK_MAY_DO_ANYTHING", "on")))
                .hasMessageContaining("Did you mean RAFT_ANYBODY_ON_THE_NETWORK_MAY_DO_ANYTHING?");
    }

    @Test
    void readersCanOnlyBeAskedIfTheyCanAnswer() {
        assertThatThrownBy(() -> node("raft.http.protect-reads = on")).hasMessageContaining("raft.http.protect-reads");
    }

    @Test
    void tlsIsForArteryWhateverElseIsSaid() {
        Config off = node("").actorSystemConfig();
        Config on = node("raft.tls.enabled = on, pekko.remote.artery.transport = tcp")
                .actorSystemConfig();

        assertThat(off.getString("pekko.remote.artery.transport")).isEqualTo("tcp");
        assertThat(on.getString("pekko.remote.artery.transport")).isEqualTo("tls-tcp");
        assertThat(on.getString("pekko.remote.artery.ssl.ssl-engine-provider")).isEqualTo("io.balsa.tls.ArteryTls");
    }

    /** The files for Kubernetes in the distribution are a valid configuration. */
    @Test
    void theConfigurationOfTheStatefulSetIsSound() throws IOException {
        String file = Files.readString(Path.of("conf/deploy/statefulset.yml"));
        String conf = file.replaceFirst("(?s).*cluster.conf: \\|\n(.*?)\n---\n.*", "$1");
        Config config =
                ConfigFactory.parseString(conf).withFallback(ConfigFactory.parseMap(Map.of("raft.node-id", "balsa-0")));

        NodeConfig node = NodeConfig.of(config);
        assertThat(file).contains("containerPort: " + node.http().port(), "path: /alive", "path: /ready");
    }

    /** TLS handshakes must not delay heartbeats. */
    @Test
    void theTransportHasMoreThreadsWithTls() {
        String fewest = "raft.transport-dispatcher.thread-pool-executor.core-pool-size-min";

        assertThat(node("").actorSystemConfig().getInt(fewest)).isEqualTo(1);
        assertThat(node("raft.tls.enabled = on").actorSystemConfig().getInt(fewest))
                .isEqualTo(12);
        assertThat(node("raft.tls.enabled = on").actorSystemConfig().getInt(fewest.replace("-min", "-max")))
                .isEqualTo(12);
        assertThat(node("raft.tls.enabled = on, " + fewest + " = 2")
                        .actorSystemConfig()
                        .getInt(fewest))
                .isEqualTo(2);
    }

    @Test
    void theCertificateMustBeThatOfTheNode() throws IOException {
        CertificateAuthority ours = new CertificateAuthority("ours");
        String line = tls(ours);
        node(line).requireKeys();

        ours.issue(folder.resolve("keys"), "urn:balsa:node:n2");
        assertThatThrownBy(node(line)::requireKeys)
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("raft.tls.key-store", "node n2", "bin/certs.sh node n1");
        ours.issue(folder.resolve("keys"), "urn:balsa:admin:n1");
        assertThatThrownBy(node(line)::requireKeys).hasMessageContaining("admin n1");
    }

    @Test
    void theFileOfAnotherHostIsOneMistakeThatACopyMends() throws IOException {
        CertificateAuthority ours = new CertificateAuthority("ours");
        String line = tls(ours) + "raft.peers.n1 = \"pekko://raft@db1.example:7051/user/raft\"\n";
        ours.issue(folder.resolve("keys"), "urn:balsa:node:n2");

        assertThatThrownBy(node(line)::requireKeys)
                .hasMessageContainingAll("node n2", "use the file of n1")
                .hasMessageNotContaining("does not name");
    }

    /**
     * Otherwise the node starts and all peers reject it. After a rotation of all certificates this would affect every
     * node.
     */
    @Test
    void theCertificateMustNameTheHostThatPeersDial() throws IOException {
        String line = tls(new CertificateAuthority("ours"));
        String elsewhere = "raft.peers.n1 = \"pekko://raft@db1.example:7051/user/raft\"\n";

        assertThatThrownBy(node(line + elsewhere)::requireKeys)
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("raft.tls.key-store", "db1.example", "bin/certs.sh node n1 db1.example");
        node(line + "raft.peers.n1 = \"pekko://raft@LOCALHOST:7051/user/raft\"\n")
                .requireKeys();
    }

    @Test
    void aFileOfTokensMustMakeSense() throws IOException {
        Path file = Files.writeString(folder.resolve("tokens"), "admin alice short\n");

        assertThatThrownBy(node("raft.http.token-file = \"" + file + "\"")::requireKeys)
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("raft.http.token-file", "line 1")
                .hasMessageNotContaining("short\n");
    }

    /** Secrets that a user has set for Pekko are masked too. */
    @Test
    void theEffectiveConfigurationShowsNoSecretAndWhereSecretsAre() {
        String shown = EffectiveConfig.lines(
                node("raft.tls.password-file = here, raft.http.token-file = there, pekko.some.password = hush")
                        .actorSystemConfig());

        assertThat(shown).contains("raft.tls.password-file = \"here\"", "raft.http.token-file = \"there\"");
        assertThat(shown).contains("pekko.some.password = \"***\"").doesNotContain("hush");
    }

    /** TLS with a certificate of node n1 for localhost. */
    private String tls(CertificateAuthority certificateAuthority) throws IOException {
        return """
                raft.tls { enabled = on, key-store = "%s", trust-store = "%s", password-file = "%s" }
                """.formatted(
                        certificateAuthority.issue(folder.resolve("keys"), "urn:balsa:node:n1"),
                        certificateAuthority.trust(folder.resolve("trust")),
                        CertificateAuthority.password(folder.resolve("password")));
    }

    private static NodeConfig node(String more) {
        Config least = ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "c",
                "raft.node-id", "n1",
                "raft.peers.n1", "pekko://raft@127.0.0.1:7051/user/raft"));
        return NodeConfig.of(ConfigFactory.parseString(more).withFallback(least));
    }
}
