package io.balsa.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.OWNER_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.cli.InProcessClient.Ended;
import io.balsa.client.Connection;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.persistence.ClassicEntity.Failed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
                "tls.secret-file = secret",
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

    @Test
    @Tag("long")
    void onlyToolsThatCanReadItsFolderReachIt(@TempDir Path folder) throws IOException {
        ActorSystem<Void> system = Applications.start(folder, "raft.tls { enabled = off, trust-store = unused.pem }");
        try {
            ClassicEntity.recover(system, "cart").persist("tea");
            String address = "127.0.0.1:"
                    + Files.readString(folder.resolve("local.port")).strip();
            Path secret = folder.resolve("local/tools.secret");

            Ended owner =
                    listIds(folder, "--endpoints", address, "--secret-file", secret.toString(), "--timeout", "60s");
            Ended stranger = listIds(folder, "--endpoints", address, "--timeout", "3s");

            assertThat(owner.out()).as(owner.err()).asString(UTF_8).contains("cart");
            assertThat(stranger.out()).isEmpty();
            assertThat(stranger.code()).as(stranger.err()).isNotZero();
            assertThat(Files.getPosixFilePermissions(secret)).containsOnly(OWNER_READ, OWNER_WRITE);
            assertThat(Files.getPosixFilePermissions(secret.getParent()))
                    .containsOnly(OWNER_READ, OWNER_WRITE, OWNER_EXECUTE);
        } finally {
            PekkoApplications.stop(system);
        }
    }

    private static Ended listIds(Path home, String... options) {
        Stream<String> verb = Stream.of("query", "--machine", "journal", "ListIds");
        return InProcessClient.run(home, Stream.concat(verb, Stream.of(options)).toArray(String[]::new));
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
