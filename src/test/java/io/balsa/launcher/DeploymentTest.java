package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ExitCode;

/** The files in {@code conf/deploy} match the behaviour of a node. */
final class DeploymentTest {
    private static final Path FOLDER = Path.of("conf/deploy");

    @Test
    void systemdStartsANodeAgainOnlyWhereThatHelps() throws IOException {
        String codes = Files.readAllLines(FOLDER.resolve("balsa@.service")).stream()
                .filter(line -> line.startsWith("RestartPreventExitStatus="))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*=", "");

        assertThat(Arrays.stream(codes.split(" ")).map(Integer::valueOf))
                .containsExactlyInAnyOrder(
                        ExitCode.USAGE,
                        NodeExitCode.CORRUPTION.code(),
                        NodeExitCode.BAD_CONFIG.code(),
                        NodeExitCode.REFUSED.code());
    }

    @Test
    void allServicesHaveTheSameSandbox() throws IOException {
        List<String> sandbox = Files.readAllLines(FOLDER.resolve("balsa@.service")).stream()
                .dropWhile(line -> !line.startsWith("# The sandbox"))
                .takeWhile(line -> !line.isEmpty())
                .toList();

        assertThat(sandbox).contains("CapabilityBoundingSet=", "SystemCallFilter=@system-service");
        assertThat(Files.readAllLines(FOLDER.resolve("balsa-backup@.service"))).containsAll(sandbox);
        assertThat(Files.readAllLines(FOLDER.resolve("balsa-cds.service"))).containsAll(sandbox);
    }

    @ParameterizedTest
    @ValueSource(strings = {"container.conf", "compose.conf", "replicas.conf", "statefulset.yml", "spring.yml"})
    void eachConfigurationHasASecretAndDoesNotOptOut(String file) {
        assertThat(FOLDER.resolve(file))
                .content()
                .containsPattern("(?m)^[^#]*(tls.secret-file = |RAFT_TLS_SECRET_FILE, )")
                .doesNotContainIgnoringCase("anybody");
    }

    /** The last release selects by {@code app} alone, so Kubernetes refuses to mix its pods with these. */
    @ParameterizedTest
    @ValueSource(strings = {"statefulset.yml", "spring.yml"})
    void theSelectorOfAStatefulSetNamesItsProtection(String file) {
        assertThat(FOLDER.resolve(file)).content().contains(", balsa/protection: secret}\n  template:\n");
    }

    /** Nodes must find each other before they are ready. Clients must find only nodes that are ready. */
    @Test
    void kubernetesSendsClientsToNodesThatAreReady() throws IOException {
        List<String> services = Stream.of(
                        Files.readString(FOLDER.resolve("statefulset.yml")).split("\n---\n"))
                .filter(part -> part.contains("kind: Service\n"))
                .toList();

        assertThat(services).hasSize(2);
        assertThat(services.get(0)).contains("name: balsa\n", "clusterIP: None", "publishNotReadyAddresses: true");
        assertThat(services.get(1)).contains("name: balsa-http\n", "port: 8051").doesNotContain("publishNotReady");
    }

    @Test
    void theImageRunsAValidConfigurationAsAnOrdinaryUser() throws IOException {
        String recipe = Files.readString(FOLDER.resolve("Dockerfile"));

        assertThat(recipe)
                .containsPattern("(?m)^ARG JAVA_IMAGE=eclipse-temurin:25\\.[0-9.]+_\\d+-jre-[a-z]+$")
                .doesNotContainPattern("(?m)^CMD ")
                .containsPattern("(?m)^USER [1-9]\\d*:[1-9]\\d*$")
                .contains("-o 10001 -g 10001 /data", "USER 10001:10001");
        NodeConfig config = NodeConfig.load(FOLDER.resolve("container.conf"));
        config.requirePeers();
        assertThat(recipe)
                .contains("https://127.0.0.1:" + config.http().port() + "/alive")
                .contains("EXPOSE 7051 " + config.http().port());
    }

    /** A pod is called SET-N, and is found as SET-N.SERVICE in its namespace. */
    @Test
    void thePodsOfTheStatefulSetAreTheFounders() throws IOException {
        String yaml = Files.readString(FOLDER.resolve("statefulset.yml"));
        String count = yaml.replaceFirst("(?s).*count.conf: \\|\n(.*?)\n  \\S.*", "$1");
        String settings = yaml.replaceFirst("(?s).*balsa/settings: \\|\n(.*?)\n {8}\\S.*", "$1");
        Config shared = ConfigFactory.parseString(settings.replace("include \"/tmp/count.conf\"", count));

        assertThat(yaml)
                .contains("kind: StatefulSet\nmetadata:\n  name: balsa\n", "serviceName: balsa\n", "replicas: 3\n")
                .contains("podManagementPolicy: Parallel", "{name: POD_NAMESPACE, valueFrom:")
                .doesNotContain("RAFT_NODE_ID");
        assertThat(founders(shared.withFallback(ConfigFactory.parseMap(Map.of("POD_NAMESPACE", "shop"))), "balsa-0"))
                .containsExactly(
                        "balsa-0.balsa.shop.svc.cluster.local",
                        "balsa-1.balsa.shop.svc.cluster.local",
                        "balsa-2.balsa.shop.svc.cluster.local");
    }

    /** Compose calls a replica PROJECT-SERVICE-N, from 1 on. */
    @Test
    void theReplicasOfAComposeServiceAreTheFounders() throws IOException {
        Config shared = ConfigFactory.parseFile(FOLDER.resolve("replicas.conf").toFile());

        assertThat(FOLDER.resolve("replicas.yml"))
                .content()
                .contains("\nname: replicas\n", "services:\n  balsa:\n", "replicas: 3\n", "[deploy/replicas.conf]")
                .doesNotContain("hostname:", "container_name:");
        assertThat(founders(shared, "replicas-balsa-1"))
                .containsExactly("replicas-balsa-1", "replicas-balsa-2", "replicas-balsa-3");
    }

    /** Compose may give the replacement of a container a new number. */
    @Test
    void aReplicaWithANewNumberDoesNotAddAVoter() {
        Config replicas =
                ConfigFactory.parseFile(FOLDER.resolve("replicas.conf").toFile());

        assertThat(replicas.withFallback(ConfigFactory.defaultReference()).getBoolean("raft.discovery.allow-join"))
                .isFalse();
    }

    @Test
    void composeStartsTheNodesAfterAReboot() {
        assertThat(List.of("compose.yml", "replicas.yml"))
                .allSatisfy(file -> assertThat(FOLDER.resolve(file)).content().contains("restart: unless-stopped\n"));
    }

    private static List<String> founders(Config shared, String node) {
        NodeConfig config = NodeConfig.of(
                ConfigFactory.parseMap(Map.of("raft.node-id", node)).withFallback(shared));
        return config.settings().first().members().values().stream()
                .map(address -> PeerAddress.parse(address).host())
                .toList();
    }

    /** Each service is a node of the configuration, and is published where a browser looks for it. */
    @Test
    void composeRunsTheNodesOfItsConfiguration() throws IOException {
        String compose = Files.readString(FOLDER.resolve("compose.yml"));
        Config shared = ConfigFactory.parseFile(FOLDER.resolve("compose.conf").toFile());
        Set<String> nodes = shared.getObject("raft.http.peers").keySet();

        assertThat(nodes).hasSize(3);
        assertThat(compose).contains("command: [deploy/compose.conf]");
        for (String node : nodes) {
            NodeConfig config = NodeConfig.of(
                    ConfigFactory.parseMap(Map.of("raft.node-id", node)).withFallback(shared));
            assertThat(config.settings().bootstrap().voters())
                    .map(NodeId::name)
                    .containsExactlyInAnyOrderElementsOf(nodes);
            assertThat(config.settings().address()).contains("@" + node + ":7051/");
            assertThat(compose)
                    .contains(
                            "\n  " + node + ":\n",
                            "hostname: " + node + "\n",
                            "[\"" + node + ":/data\", \"credentials:/data/credentials\"]")
                    .contains("[\"" + config.http().peers().get(node) + ":"
                            + config.http().port() + "\"]");
        }
    }
}
