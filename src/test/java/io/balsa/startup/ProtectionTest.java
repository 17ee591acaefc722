package io.balsa.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which configurations a node refuses, because it would serve other hosts without protection. No port is opened. */
final class ProtectionTest {
    private static final String OPT_OUT = "raft.anybody-on-the-network-may-do-anything = on";
    private static final String REMOTE = "raft.peers.n = \"192.0.2.1:7051\"\n";
    private static final String OWN_TLS = REMOTE + "pekko.remote.artery.transport = tls-tcp\n";
    private static final String TOKENS = "raft.http { host = 0.0.0.0, token-file = t }\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                REMOTE,
                "raft.peers.n = \"[2001:db8::1]:7051\"",
                "pekko.remote.artery.bind.hostname = 0.0.0.0",
                "pekko.remote.artery.bind.hostname = \"::\"",
                REMOTE + "raft.http.token-file = t",
                REMOTE + "raft.http.tls = on",
                OWN_TLS + "pekko.remote.artery.ssl.config-ssl-engine.require-mutual-authentication = off",
                OWN_TLS + "pekko.remote.artery.ssl.ssl-engine-provider = an.Engine",
                "raft.http.host = 0.0.0.0",
                "raft.http.host = \"::\"",
                "raft.http.host = db1.example",
                "raft.http.host = 127.example",
                TOKENS
            })
    void anOpenPortNeedsTheOptOut(String settings) {
        assertThatThrownBy(() -> warnings(settings, true))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("bin/certs.sh secret FILE", "raft.tls.secret-file", OPT_OUT);
        assertThat(warnings(settings + "\n" + OPT_OUT, true)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                OPT_OUT,
                "raft.peers.n = \"localhost:7051\", raft.http.host = localhost",
                "raft.peers.n = \"[::1]:7051\", raft.http.host = \"::1\"",
                "raft.peers.other = \"192.0.2.2:7051\"",
                "raft.http.token-file = t",
                REMOTE + "pekko.remote.artery.bind.hostname = 127.0.0.1",
                REMOTE + "raft.tls.enabled = on, pekko.remote.artery.transport = tcp",
                REMOTE + "raft.tls.enabled = on, raft.http.host = 0.0.0.0",
                OWN_TLS,
                REMOTE + TOKENS + "raft.tls.secret-file = s",
                TOKENS + "raft.http.tls = on"
            })
    void loopbackOrProtectionIsEnough(String settings) {
        assertThat(warnings(settings, true)).isEmpty();
    }

    @Test
    void tlsBetweenNodesDoesNotEncryptTokens() {
        assertThatThrownBy(() -> warnings(TOKENS + "raft.tls.enabled = on", true))
                .hasMessageContainingAll("tokens cross the network unencrypted", "raft.http.tls = on");
    }

    @Test
    void httpCountsOnlyIfItIsServed() {
        assertThat(warnings("raft.http.host = 0.0.0.0", false)).isEmpty();
    }

    @Test
    void oneMessageNamesBothPorts() {
        assertThatThrownBy(() -> warnings(REMOTE + "raft.http.host = 0.0.0.0", true))
                .hasMessageContainingAll("the nodes' port listens at 192.0.2.1", "raft.http.host = 0.0.0.0");
    }

    private static List<String> warnings(String settings, boolean http) {
        NodeConfig node = NodeConfig.of(ConfigFactory.parseString(
                "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\" }\n" + settings));
        List<String> warnings = new ArrayList<>();
        NetworkSettings.requireProtection(node, http, warning -> warnings.add(warning.text()));
        return warnings;
    }
}
