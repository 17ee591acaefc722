package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting that has no effect, or another one than was meant, is named with its place. */
final class ConfigWarningsTest {
    private static final String SOUND = "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\" }\n";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls.secret-file = secret",
                "http.token-file = tokens",
                "http { token-file = tokens }",
                "http.token-file = ${PATH}",
                "http.token-file = ${user.home}\"/tokens\"",
                "base { a = 1 }, http = ${base}, http { token-file = ${PATH} }",
                "http.token_file = tokens",
                "token-file = tokens",
                "Raft.http.token-file = tokens",
                "rfat.http.token-file = tokens",
                "balsa.tls.enabled = on",
                "balsa.raft.http.tls = true",
                "\"raft.http.token-file\" = tokens",
                "pekko { raft.tls.enabled = on }",
                "pekko { http.token-file = tokens }"
            })
    void aNodeDoesNotStartWithoutTheProtectionThatItsFileNames(String line) {
        assertThatThrownBy(() -> warnings(line))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("node.conf:2", "would not protect this node. Write raft.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "node-id = m | Write raft.node-id",
                "tls.enabled = on, raft.tls.enabled = off | Write raft.tls.enabled",
                "key-store = k | nothing reads it. Did you mean raft.tls.key-store?",
                "http.prot = 1 | Did you mean raft.http.port?",
                "akka { a = 1, b = 2 } | 2 akka.a  is outside raft { }, and nothing reads it. Remove it",
                "raft.tls.key-store = k.p12 | has no effect, because raft.tls.enabled and raft.http.tls are off",
                "raft.http { enabled = off, port = 1 } | raft.http.port  has no effect, because raft.http.enabled",
                "raft { tls.key-file = k, client.endpoints = \"http://h:1\" } | raft.tls.key-file  has no effect",
                "raft.store.quota = 1 GiB | has no effect, because raft.store.key-values is heap",
                "pekko.remote.artery.canonical.port = 9999 | 2 pekko.remote.artery.canonical.port  has no effect",
                "pekko.remote.artery.canonical.hostname = nat | on a node, which uses 127.0.0.1",
                "pekko.log-level = DEBUG | 2 pekko.log-level  is no setting of Pekko. Did you mean loglevel?",
                "pekko.remote.artery.advansed.a = 1 | Did you mean advanced?",
                "raft.machines.bank = a.Bank, tls.enabled = true | so Balsa ignores it. Write raft.tls.enabled",
                "raft.state-machine = a.Bank, token-file = t | or raft.http.token-file?",
                "raft.state-machine = a.Bank, http.tokens-file = t | Did you mean raft.http.token-file?",
                "raft.trace.max-size = 2 MiB | because raft.trace.file is not set",
                "raft.trace.file = \"t\"; | has a semicolon"
            })
    void aNodeStartsAndWarns(String lines, String expected) throws IOException {
        assertThat(warnings(lines.replace('¶', '\n')))
                .singleElement()
                .asString()
                .contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "data-dir = /srv, raft.data-dir = ${data-dir}/raft",
                "my { port = 9000, other = 1 }, raft.http.port = ${my.port}, raft.priority = ${my.other}",
                "raft.priority = 2\nraft.priority = ${?NO_SUCH_VARIABLE}",
                "raft.state-machine = com.shop.Bank, shop.currency = EUR, port = 80, timeout = 3s",
                "raft { client.max-in-flight = 2, snapshot.max-in-flight = 3 }",
                "raft.max-command-size = 524288, raft.verify.interval = 0",
                "raft.data-dir = \"/srv//raft\" # a comment",
                "raft.peers { node-1 = \"node-1:7051\"\n\"node-2\" = \"pekko://raft@node-2:7051/user/raft\" }",
                "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 7051 }",
                "own { type = Dispatcher }, pekko.remote.artery.advanced.use-dispatcher = own",
                "raft.store { key-values = disk, quota = 1 GiB }",
                "raft { tls.trust-store = ca.pem, client.endpoints = \"https://h:1\" }",
                "pekko.loglevel = INFO, pekko.http.server.idle-timeout = 1 s"
            })
    void whatIsMeantGetsNoWarning(String lines) throws IOException {
        assertThat(warnings(lines)).isEmpty();
    }

    @Test
    void aProgramThatLoadsAFileMayHaveItsOwnKeysInIt() throws IOException {
        NodeConfig node = NodeConfig.load(file("tls.enabled = on"));

        assertThat(PekkoSettings.isTls(node.actorSystemConfig())).isFalse();
    }

    @Test
    void anIncludedFileIsCheckedToo() throws IOException {
        Files.writeString(folder.resolve("more.conf"), "\nquota = 1 GiB\n");
        Files.writeString(folder.resolve("inner.conf"), "priority = ${rank}\n");

        assertThatThrownBy(() -> warnings("include \"more.conf\"\nrank = 3\nraft { include \"inner.conf\" }"))
                .hasMessageContainingAll("more.conf:2", "quota  is outside raft { }")
                .hasMessageNotContaining("rank");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raft.data-dir = \"daten\"; | has a semicolon",
                "raft.data-dir = daten ; the disk | has a semicolon",
                "raft.data-dir = \"C:\\temp\" | Write / for each backslash",
                "raft.data-dir = \"C:\\data\" | write / for each backslash",
                "raft.data-dir = C:\\data | write / for each backslash",
                "raft.raft.http.token-file = t | unknown key",
                "http.port = 9000 | http.port  is outside raft { }, so the node would ignore it. Write raft.http.port",
                "RAFT.data-dir = x | Write raft.data-dir",
                "join = on | Write raft.join",
                "\"raft.http.port\" = 9000 | Write raft.http.port, without quotes",
                "peers.m = \"h:1\" | Write raft.peers.m",
                "raft.session.expire-after = 3600 | has no unit, so it is 3600 milliseconds. Write 3600 s or 3600 ms",
                "raft.storage.reuse-size = 256 | has no unit, so it is 256 bytes"
            })
    void aNewNodeRefusesWhatWasNotMeant(String line, String expected) {
        assertThatThrownBy(() -> warnings(line)).hasMessageContainingAll("node.conf:2", expected);
    }

    @ParameterizedTest
    @CsvSource({
        "BALSA_HTTP_TOKEN_FILE, t, Did you mean RAFT_HTTP_TOKEN_FILE?",
        "raft.http.port, 1, Did you mean RAFT_HTTP_PORT?",
        "RAFT_PROTECT_READS, on, Did you mean RAFT_HTTP_PROTECT_READS?",
        "RAFT_PEERS_NUMBER_TWO, h:1, No setting has this name"
    })
    void aVariableThatIsNotReadAsItWasMeant(String name, String value, String expected) throws IOException {
        Map<String, String> environment = Map.of(name, value, "BALSA_FENCE", "1", "RAFT_SERVICE_HOST", "h");

        assertThat(warnings("", environment)).singleElement().asString().contains(name, expected);
    }

    @Test
    void aNodeRefusesAVariableWithoutItsUnit() {
        assertThatThrownBy(() -> warnings("", Map.of("RAFT_CLIENT_TIMEOUT", "5")))
                .hasMessageContainingAll("RAFT_CLIENT_TIMEOUT", "5 milliseconds");
    }

    @Test
    void aVariableThatAnOptionOverrides() {
        List<Problem> warnings = new ArrayList<>();

        NodeConfig.ofOptions(ConfigFactory.parseString(SOUND), Map.of("RAFT_CLUSTER_ID", "other"), warnings::add);

        assertThat(warnings).singleElement().asString().contains("RAFT_CLUSTER_ID", "has no effect");
    }

    @Test
    void aClientIsWarnedAndNeverRefused() throws IOException {
        List<Problem> warnings = new ArrayList<>();

        ClientConfig.load(file("tls.enabled = on\nshop.currency = EUR\nhttp.port = 80"), Map.of(), warnings::add);
        ClientConfig.ofHttp(Map.of("RAFT_CLIENT_TIMEOUT", "5"), warnings::add);

        assertThat(warnings)
                .map(Problem::text)
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("Write raft.tls.enabled"),
                        second -> assertThat(second).contains("5 milliseconds"));
    }

    @Test
    void anApplicationKeepsItsOwnKeys() {
        String own = "http.port = 80, tls.enabled = on, data-dir = x, other.raft.node-id = m, Raft.quota = 1 GiB,"
                + " http.token-file = t";
        ConfigReader reader = ConfigFiles.reader(ConfigFiles.withDefaults(ConfigFactory.parseString(SOUND + own)), "");

        StrayKeys.ofApplication(reader);

        reader.throwIfInvalid();
        assertThat(reader.warnings())
                .map(warning -> warning.text().replaceFirst(" .*", ""))
                .containsExactlyInAnyOrder("Raft.quota", "http.token-file");
    }

    @Test
    void anEmbeddedNodeIsToldThatItServesNoHttp() throws IOException {
        ConfigReader reader =
                ConfigFiles.reader(ConfigFiles.load(ConfigFiles.parse(file("raft.http.port = 9000")), Map.of()), "");

        DoubtfulValues.checkEmbedded(reader);

        assertThat(reader.warnings()).singleElement().asString().contains("raft.http.embedded is not on");
    }

    private List<String> warnings(String lines) throws IOException {
        return warnings(lines, Map.of());
    }

    private List<String> warnings(String lines, Map<String, String> environment) throws IOException {
        List<String> warnings = new ArrayList<>();
        NodeConfig.load(file(lines), environment, warning -> warnings.add(warning.place() + " " + warning.text()));
        return warnings;
    }

    private Path file(String lines) throws IOException {
        return Files.writeString(folder.resolve("node.conf"), SOUND + lines + "\n");
    }
}
