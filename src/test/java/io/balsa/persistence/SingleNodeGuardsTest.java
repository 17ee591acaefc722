package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.persistence.ClassicEntity.Failed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that have forgotten their peers do not pass for a cluster. */
final class SingleNodeGuardsTest {
    private static Config config(String settings) {
        return ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster-id = shop",
                "node-id = a",
                "peers.a = \"a:1\"",
                "discovery.address = \"a-{n}:1\"",
                "join = on",
                "tls.enabled = on",
                "client.endpoints = [\"http://a\"]",
                "client.token-file = token"
            })
    void aSettingOfAClusterRulesOutTheSingleNode(String setting) {
        assertThat(SingleNode.namesACluster(config("raft." + setting))).isTrue();
        assertThat(SingleNode.namesACluster(config("raft.data-dir = journal"))).isFalse();
    }

    @Test
    void itStartsOnAPlatformOrBesideMisplacedPeersOnlyOnRequest() {
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "kubernetes");

        assertThatThrownBy(() -> SingleNode.requireAlone(config(""), pod))
                .hasMessageContainingAll("KUBERNETES_SERVICE_HOST", "raft.peers", "raft.development");
        assertThatThrownBy(() -> SingleNode.requireAlone(config("balsa.peers.a = \"a:1\""), Map.of()))
                .hasMessageContaining("balsa.peers");
        assertThatCode(() -> SingleNode.requireAlone(config("raft.development = on"), pod))
                .doesNotThrowAnyException();
    }

    @Test
    @Tag("long")
    void itServesNoPekkoClusterOfTwoAndSharesNoFolder(@TempDir Path folder) throws Exception {
        String member = "pekko.actor.provider = cluster";
        ActorSystem<Void> first = Applications.start(folder.resolve("first"), member);
        ActorSystem<Void> second = Applications.start(folder.resolve("second"), member);
        try {
            assertThatThrownBy(() -> Applications.start(folder.resolve("first"), ""))
                    .hasMessageContaining("in use");
            ClassicEntity entity = ClassicEntity.recover(first, "cart").persist("alone");

            PekkoApplications.join(List.of(first, second));

            assertThat(entity.act(actor -> actor.write(List.of("together")))
                            .expect(Failed.class)
                            .cause())
                    .hasMessageContainingAll("several members", "raft.peers");
        } finally {
            PekkoApplications.stop(second);
            PekkoApplications.stop(first);
        }
    }
}
