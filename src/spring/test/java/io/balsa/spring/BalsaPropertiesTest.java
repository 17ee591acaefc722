package io.balsa.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValueType;
import io.balsa.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Spring's properties become Balsa's settings. */
final class BalsaPropertiesTest {
    private static final Config REFERENCE = ConfigFactory.parseFile(new File("src/core/resources/reference.conf"));

    private final ConfigurableEnvironment environment = new AbstractEnvironment() {};

    private void variables(Map<String, Object> variables) {
        environment.getPropertySources().addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
    }

    private void yaml(String text) throws IOException {
        new YamlPropertySourceLoader()
                .load("application.yml", new ByteArrayResource(text.getBytes(UTF_8), "application.yml"))
                .forEach(environment.getPropertySources()::addLast);
    }

    private Config config() {
        return BalsaProperties.of(environment).config();
    }

    /** Returns the paths of all settings below a section, without {@code raft}. */
    private static List<String> settings(String path, ConfigObject section) {
        List<String> all = new ArrayList<>();
        section.forEach((key, value) -> all.addAll(
                value instanceof ConfigObject inner && !inner.isEmpty()
                        ? settings(path + key + ".", inner)
                        : List.of(path + key)));
        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = {"BALSA_", "RAFT_"})
    void everySettingHasAVariable(String prefix) {
        List<String> plain = settings("", REFERENCE.getObject("raft")).stream()
                .filter(key -> !REFERENCE.hasPath("raft." + key)
                        || REFERENCE.getValue("raft." + key).valueType() != ConfigValueType.OBJECT)
                .toList();
        variables(plain.stream()
                .collect(Collectors.toMap(
                        key -> prefix + key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT), key -> key)));

        Config config = config();

        assertThat(plain)
                .hasSizeGreaterThan(100)
                .allSatisfy(key ->
                        assertThat(config.getValue("raft." + key).unwrapped()).isIn(key, List.of(key)));
    }

    @Test
    void theMetadataDescribesEverySetting() throws IOException {
        String json = Files.readString(Path.of("target/spring/classes/META-INF/spring-configuration-metadata.json"));
        Map<String, Config> described = ConfigFactory.parseString(json).getConfigList("properties").stream()
                .collect(Collectors.toMap(property -> property.getString("name"), property -> property));
        List<String> expected = settings("balsa.", REFERENCE.getObject("raft"));
        expected.addAll(List.of("balsa.mode", "balsa.pekko", "management.health.balsa.enabled"));

        assertThat(described).containsOnlyKeys(expected);
        assertThat(described.get("balsa.discovery.address").getString("description"))
                .contains("{n}");
        assertThat(described.get("balsa.node-id").getString("description")).contains("one of balsa.peers");
        assertThat(described.get("balsa.storage.sync").getValue("defaultValue").unwrapped())
                .isEqualTo(true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.node-id", "balsa.nodeId", "balsa.node_id", "raft.node-id"})
    void namesAreRelaxed(String name) throws IOException {
        yaml(name + ": a");

        assertThat(config().root().unwrapped()).isEqualTo(Map.of("raft", Map.of("node-id", "a")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"BALSA_NODEID", "BALSA_NODE_ID", "RAFT_NODE_ID"})
    void aVariableWinsOverTheFile(String name) throws IOException {
        variables(Map.of(name, "variable"));
        yaml("balsa.node-id: file");

        assertThat(config().getString("raft.node-id")).isEqualTo("variable");
    }

    @Test
    void aSetOfShardsHasRelaxedNamesToo() throws IOException {
        variables(Map.of("BALSA_SHARDS_EU_ORDERS_COUNT", "2", "BALSA_SHARDS_EU_ORDERS_STATE_MACHINE", "Shop"));
        yaml("balsa.shards.accounts: {count: 4, stateMachine: Bank}");

        assertThat(config().getObject("raft.shards").unwrapped())
                .isEqualTo(Map.of(
                        "accounts",
                        Map.of("count", "4", "state-machine", "Bank"),
                        "eu-orders",
                        Map.of("count", "2", "state-machine", "Shop")));
        assertThat(BalsaProperties.of(environment).unknown()).isEmpty();
    }

    @Test
    void anArgumentWinsOverAVariable() {
        environment.getPropertySources().addLast(new MapPropertySource("arguments", Map.of("balsa.node-id", "own")));
        variables(Map.of("RAFT_NODE_ID", "variable"));

        assertThat(config().getString("raft.node-id")).isEqualTo("own");
    }

    @Test
    void membersKeepTheirNamesAndComeFromAllSources() throws IOException {
        variables(Map.of("BALSA_PEERS_NODE_1", "new:1", "BALSA_PEERS_NODE_4", "d:4"));
        yaml("balsa.peers: {node-1: 'old:1', Node_B: 'b:2', eu.c: 'c:3'}");

        assertThat(config().getObject("raft.peers").unwrapped())
                .isEqualTo(Map.of("node-1", "new:1", "Node_B", "b:2", "eu.c", "c:3", "node-4", "d:4"));
    }

    @ParameterizedTest
    @CsvSource({"NODE1, node-1", "NODE_1, node1", "NODE_B, Node_B", "EU_C, eu.c"})
    void aVariableSetsTheMemberThatItMeansAndAddsNone(String variable, String member) throws IOException {
        variables(Map.of("BALSA_PEERS_" + variable, "new:1", "BALSA_HTTP_PEERS_" + variable, "new:2"));
        yaml("balsa.peers: {" + member + ": 'old:1'}");

        assertThat(config().getObject("raft.peers").unwrapped()).isEqualTo(Map.of(member, "new:1"));
        assertThat(config().getObject("raft.http.peers").unwrapped()).isEqualTo(Map.of(member, "new:2"));
    }

    @Test
    void theVariablesForAServiceNamedBalsaPeersAreNoMembers() {
        variables(Map.of(
                "BALSA_PEERS_SERVICE_HOST", "127.0.0.1",
                "BALSA_PEERS_SERVICE_PORT", "7051",
                "BALSA_PEERS_SERVICE_PORT_RAFT", "7051",
                "BALSA_PEERS_PORT", "tcp://127.0.0.1:7051",
                "BALSA_PEERS_PORT_7051_TCP", "tcp://127.0.0.1:7051",
                "BALSA_PEERS_PORT_7051_TCP_ADDR", "127.0.0.1"));

        assertThat(config().isEmpty()).isTrue();
    }

    @Test
    void aListComesWholeFromItsFirstSource() throws IOException {
        variables(Map.of("BALSA_CLIENT_ENDPOINTS_0", "http://c:3"));
        yaml("balsa.client.endpoints: ['http://a:1', 'http://b:2']");

        assertThat(config().getStringList("raft.client.endpoints")).containsExactly("http://c:3");
    }

    @Test
    void aConfigTreeIsRead(@TempDir Path tree) throws IOException {
        Files.createDirectories(tree.resolve("balsa/peers"));
        Files.writeString(tree.resolve("balsa/peers/node-1"), "a:1\n");
        Files.writeString(tree.resolve("balsa.client.endpoints"), "http://a:1,http://b:2\n");
        Files.writeString(tree.resolve("balsa/mode"), "client\n");
        environment
                .getPropertySources()
                .addLast(new ConfigTreePropertySource(
                        "tree", tree, ConfigTreePropertySource.Option.AUTO_TRIM_TRAILING_NEW_LINE));

        assertThat(config().getObject("raft.peers").unwrapped()).isEqualTo(Map.of("node-1", "a:1"));
        assertThat(config().getStringList("raft.client.endpoints")).containsExactly("http://a:1", "http://b:2");
        assertThat(BalsaProperties.of(environment).automatic()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "data-dir, ${UNSET}",
        "data-dir, ${UNSET:}",
        "cluster-id, ${UNSET}",
        "node-id, ${UNSET}",
        "group, ${UNSET:}",
        "peers.b, ${UNSET}:7051",
        "peers.b, ${UNSET:}"
    })
    void aPlaceholderWithoutAValueFoundsNoCluster(String name, String value) throws IOException {
        yaml("balsa." + name + ": '" + value + "'");
        variables(Map.of("BALSA_CLUSTER_ID", "shop", "BALSA_NODE_ID", "a", "BALSA_PEERS_A", "127.0.0.1:7051"));

        assertThatThrownBy(() -> NodeConfig.of(config()).requirePeers()).hasMessageContaining("raft." + name);
    }

    @Test
    void offOfYamlStaysOffAndPlaceholdersAreResolved() throws IOException {
        variables(Map.of("POD", "shop-2"));
        yaml("balsa: {quota: off, node-id: '${POD}', http: {}}");

        assertThat(config().getObject("raft").unwrapped()).isEqualTo(Map.of("quota", "off", "node-id", "shop-2"));
    }

    @Test
    void settingsOfPekkoGoToTheirOwnSection() throws IOException {
        yaml("balsa.pekko.remote.artery.bind.hostname: 0.0.0.0");

        assertThat(config().getString("pekko.remote.artery.bind.hostname")).isEqualTo("0.0.0.0");
        assertThat(config().hasPath("raft.pekko")).isFalse();
    }

    @Test
    void anUnknownPropertyIsPassedOnWithItsPlace() throws IOException {
        yaml("balsa:\n  client:\n    timout: 1s");

        assertThat(config().getValue("raft.client.timout").origin().description())
                .contains("application.yml", "3:13");
    }

    @Test
    void namesOfOthersAreLeftAlone() throws IOException {
        variables(Map.of("BALSA_HOME", "/opt", "BALSA_HTTP_PORT", "tcp://127.0.0.1:80", "BALSA_HTTP_PORT_80_TCP", "x"));
        yaml("raft.length: 3 m");
        environment.getPropertySources().addLast(new MapPropertySource("systemProperties", Map.of("balsa.seed", "7")));

        assertThat(config().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            balsa.client.timeout: 1s                                | DEVELOPMENT
            balsa.client.endpoints: []                              | DEVELOPMENT
            balsa.node-id: a                                        | NODE
            balsa.cluster-id: shop                                  | NODE
            balsa.data-dir: /data                                   | NODE
            balsa.discovery.count: 3                                | NODE
            balsa.mode: node                                        | NODE
            balsa: {cluster-id: shop, client.endpoints: [http://a]} | CLIENT
            balsa: {cluster-id: shop, mode: development}            | DEVELOPMENT
            balsa.mode: off                                         | OFF
            """)
    void theSettingsChooseTheMode(String text, Mode mode) throws IOException {
        yaml(text);

        assertThat(BalsaProperties.of(environment).mode()).isEqualTo(mode);
    }

    @Test
    void thePagesSettingsForKubernetesAreThoseOfANode() throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/spring.md"));
        int begin = page.indexOf("balsa:", page.indexOf("### Kubernetes"));
        yaml(page.substring(begin, page.indexOf("```", begin)));
        variables(Map.of("BALSA_NODE_ID", "shop-2"));

        assertThat(BalsaProperties.of(environment).mode()).isEqualTo(Mode.NODE);
        assertThat(NodeConfig.of(config()).settings().address()).contains("@shop-2.shop:7051");
    }

    @Test
    void aWrongModeNamesTheRightOnes() throws IOException {
        yaml("balsa.mode: server");

        assertThatThrownBy(this::config)
                .isInstanceOf(StartFailure.class)
                .hasMessageContainingAll("application.yml", "\"server\" must be auto, node, client");
    }

    @ParameterizedTest
    @ValueSource(strings = {"['http://a:1', 'http://b:2']", "'http://a:1, http://b:2'"})
    void aListIsOneOfYamlOrHasCommas(String list) throws IOException {
        yaml("balsa.client.endpoints: " + list);

        assertThat(config().getStringList("raft.client.endpoints")).containsExactly("http://a:1", "http://b:2");
    }
}
