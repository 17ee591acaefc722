package io.balsa.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that have forgotten their peers do not pass for a cluster. */
final class SingleNodeGuardsTest {
    private static Config config(String settings) {
        return ConfigFactory.parseString("raft.extension.single-node = on\n" + settings)
                .withFallback(ConfigFactory.defaultReference());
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
                "tls.secret-file = secret",
                "client.endpoints = [\"http://a\"]",
                "client.token-file = token"
            })
    void aSettingOfAClusterRulesOutTheSingleNode(String setting) {
        assertThat(SingleNode.isMeant(config("raft." + setting))).isFalse();
        assertThat(SingleNode.isMeant(config("raft.data-dir = journal"))).isTrue();
    }

    /** A system property or a variable is always a text. */
    @Test
    void aSettingThatIsSwitchedOffNamesNoCluster() {
        assertThat(SingleNode.isMeant(config("raft { tls.enabled = \"false\", join = no }")))
                .isTrue();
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
    void anApplicationWithoutTheJournalHasNone() {
        assertThat(SingleNode.isMeant(ConfigFactory.defaultReference())).isFalse();
    }

    @Test
    void aClusterDoesNotStartBesideItsJournal(@TempDir Path folder) throws IOException {
        Config config = config("").withValue("raft.data-dir", ConfigValueFactory.fromAnyRef(folder.toString()));
        Path group = Files.createDirectories(folder.resolve("local/main"));
        assertThatCode(() -> SingleNode.requireNothingLeftBehind(config)).doesNotThrowAnyException();

        Files.createFile(group.resolve("identity.json"));

        assertThatThrownBy(() -> SingleNode.requireNothingLeftBehind(config))
                .hasMessageContainingAll(folder.resolve("local").toString(), "Restore a backup");
        Config ofThatFolder = config.withValue("raft.node-id", ConfigValueFactory.fromAnyRef("local"));
        assertThatCode(() -> SingleNode.requireNothingLeftBehind(ofThatFolder)).doesNotThrowAnyException();
    }
}
