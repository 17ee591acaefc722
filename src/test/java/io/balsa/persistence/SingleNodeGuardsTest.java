package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.client.Connection;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.persistence.ClassicEntity.Failed;
import java.io.IOException;
import java.nio.file.Files;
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

    /** A system property or a variable is always a text. */
    @Test
    void aSettingThatIsSwitchedOffNamesNoCluster() {
        assertThat(SingleNode.namesACluster(config("raft { tls.enabled = \"false\", join = no }")))
                .isFalse();
    }

    @Test
    void itDoesNotStartBesideTheFolderOfAMember(@TempDir Path folder) throws IOException {
        Config config = config("").withValue("raft.data-dir", ConfigValueFactory.fromAnyRef(folder.toString()));
        Files.createFile(Files.createDirectories(folder.resolve("local/main")).resolve("identity.json"));
        Files.createDirectories(folder.resolve("pictures/main"));
        assertThatCode(() -> SingleNode.requireAlone(config, Map.of())).doesNotThrowAnyException();

        Files.createFile(Files.createDirectories(folder.resolve("node-1/main")).resolve("identity.json"));

        assertThatThrownBy(() -> SingleNode.requireAlone(config, Map.of()))
                .hasMessageContainingAll("node-1", "raft.peers");
    }

    /** At another address, a node raises the alarm address-differs, and scripts no longer find it. */
    @Test
    @Tag("long")
    void itKeepsItsAddressAfterARestart(@TempDir Path folder) {
        String first = addressOfOneStart(folder);

        assertThat(addressOfOneStart(folder)).isEqualTo(first);
    }

    private static String addressOfOneStart(Path folder) {
        ActorSystem<Void> system = Applications.start(folder, ConfigFactory.empty());
        try {
            Connection node = new SingleNode(system.classicSystem()).node().connection();
            return Waiting.join(node.runtime().servers()).get(0);
        } finally {
            PekkoApplications.stop(system);
        }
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
        ActorSystem<Void> first = Applications.startAsMember(folder.resolve("first"));
        ActorSystem<Void> second = Applications.start(folder.resolve("second"), "pekko.actor.provider = cluster");
        try {
            assertThatThrownBy(() -> Applications.start(folder.resolve("first"), ""))
                    .hasMessageContaining("in use");
            ClassicEntity entity = ClassicEntity.recover(first, "cart").persist("alone");
            ClassicEntity other = ClassicEntity.recover(second, "cart");

            PekkoApplications.join(List.of(first, second));

            for (ClassicEntity writer : List.of(entity, other)) {
                writer.act(actor -> actor.write(List.of("together")));
                assertThat(writer.expect(Failed.class).cause())
                        .hasMessageContainingAll("several members", "raft.peers");
            }
        } finally {
            PekkoApplications.stop(second);
            PekkoApplications.stop(first);
        }
    }
}
