package io.balsa.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.measure.Measures;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.admin.CredentialCheck;
import io.balsa.tls.keys.ClientCredentials;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a slip in its secrets or tokens, a node keeps what it has and raises an alarm, and it refuses to restart. */
final class KeySlipsTest {
    private static final String OLD = "9c4f1be07a3d58e2c6b1f09d47a8e3125fd0c97b6e2a841d03b5f7c8a96e4d21";
    private static final String NEW = "e17a60c3b94d2f85a0d6713ec8b25f4907e3ad61c52b98f4d07c3a1e86b9f250";
    private static final String BASE64 = "q1Zk8vR3m+Xo7TfB0yLw5uNcE2hJ9aDs/PiG4eVxK6Y=";
    private static final String TOKEN = "5b0e7c19d4a83f62e95d1c7a08b4f3e6";
    private static final String PHRASE = "token-of-the-shop-1";

    @TempDir
    private Path folder;

    private Path secrets;
    private Path tokens;
    private NodeConfig node;
    private CredentialFiles files;
    private CredentialCheck check;
    private List<Alarm> alarms = List.of();

    @BeforeEach
    void configure() throws IOException {
        secrets = Files.writeString(folder.resolve("secrets"), OLD);
        tokens = Files.writeString(folder.resolve("tokens"), "admin app " + TOKEN);
        node = NodeConfig.of(ConfigFactory.parseMap(Map.of(
                        "raft.tls.secret-file", secrets.toString(),
                        "raft.http.token-file", tokens.toString(),
                        "raft.data-dir", folder.toString()))
                .withFallback(
                        ConfigFactory.parseString("raft { cluster-id = c, node-id = n, peers.n = \"localhost:1\" }")));
        Files.createDirectories(node.settings().dataDir());
    }

    static Stream<Arguments> slipsInSecrets() {
        return Stream.of(
                arguments(OLD, OLD + NEW + "\n", 1),
                arguments(OLD, NEW + OLD, 1),
                arguments(OLD, OLD + BASE64, 1),
                arguments(OLD, "# since May\n" + upper(OLD), 2),
                arguments(upper(OLD), OLD, 1),
                arguments(OLD, OLD.replace("d58e", "d85e"), 1),
                arguments(OLD, OLD.substring(0, 62), 1),
                arguments(OLD, OLD.substring(0, 32) + " " + OLD.substring(32), 1),
                arguments(OLD, OLD + "\n\uFEFF" + NEW, 2),
                arguments(OLD, OLD + "\n" + new String(NEW.getBytes(UTF_16LE), UTF_8), 2),
                arguments(OLD + NEW, (OLD + NEW).substring(0, 100), 1),
                arguments(OLD + NEW, OLD + "\n" + NEW, 1),
                arguments(BASE64, upper(BASE64), 1),
                arguments(OLD + "\n" + NEW, NEW + "\n" + upper(OLD), 2),
                arguments(OLD + "\n" + NEW, upper(NEW) + "\n" + OLD + "\n" + NEW, 1));
    }

    @ParameterizedTest
    @MethodSource("slipsInSecrets")
    void aSlipChangesNoSecret(String before, String slip, int line) throws IOException {
        Files.writeString(secrets, before);
        start();
        var inUse = files.secrets().orElseThrow();

        Files.writeString(secrets, slip);

        assertRefused("line " + line);
        assertThat(files.secrets()).contains(inUse);
        Files.writeString(secrets, "\uFEFF " + before.replace("\n", "\r\n") + "\r\n");
        assertAccepted();
        assertThat(files.secrets()).contains(inUse);
    }

    static Stream<Arguments> slipsInTokens() {
        return Stream.of(
                arguments(TOKEN, upper(TOKEN)),
                arguments(TOKEN, TOKEN.substring(0, 20)),
                arguments(TOKEN, TOKEN + NEW),
                arguments(TOKEN, TOKEN + "read eve " + NEW),
                arguments("3f2b8c1e-9a47-4d05-b6e3-71c0d8f4a92b", "3f2b8c1e-9a47-4d05-b6e3"),
                arguments(PHRASE, upper(PHRASE)),
                arguments(PHRASE, PHRASE + NEW),
                arguments("sha256:" + OLD, "sha256:" + OLD.replace("d58e", "d85e")),
                arguments("sha256:" + OLD, OLD.substring(1)));
    }

    @ParameterizedTest
    @MethodSource("slipsInTokens")
    void aSlipChangesNoToken(String before, String slip) throws IOException {
        Files.writeString(tokens, "\nadmin app " + before);
        start();
        TokenFile inUse = files.tokens(tokens, Duration.ZERO).get();

        Files.writeString(tokens, "\nadmin app " + slip);

        assertRefused("line 2");
        assertThat(files.tokens(tokens, Duration.ZERO).get()).isSameAs(inUse);
    }

    @Test
    void secretsAreRotatedAndReplacedWithAndWithoutRestarts() throws IOException {
        start();
        for (String step : List.of(OLD + "\n" + NEW, NEW + "\n" + OLD, NEW, BASE64, OLD + NEW)) {
            var before = files.secrets();
            Files.writeString(secrets, step);

            node.requireKeys();
            assertAccepted();
            assertThat(files.secrets()).isNotEqualTo(before);
        }
    }

    @Test
    void tokensAreAddedReplacedAndGivenAnotherRole() throws IOException {
        start();
        for (String step : List.of(
                "read app " + TOKEN,
                "read app " + PHRASE,
                "read app " + PHRASE + "\nread more " + PHRASE + "0",
                "read app token-of-the-shop-2",
                "read app sha256:" + OLD,
                "read app sha256:" + upper(OLD))) {
            Files.writeString(tokens, step);

            assertAccepted();
        }
    }

    /** The ids are those that version 2.0.0 logs for these files. */
    @Test
    void aLongSecretAndOneInCapitalsKeepTheirAuthorities() throws IOException {
        Files.writeString(secrets, OLD + NEW + "\n" + upper(OLD));
        start();

        assertAccepted();
        assertThat(files.secrets().orElseThrow().signer()).isEqualTo("7db591f35169e6ee");
        assertThat(files.secrets().orElseThrow().accepted()).contains("cd5a56d10d5fed59");
    }

    @Test
    void theMessageNamesTheWayToMakeTheChangeOnPurpose() throws IOException {
        start();
        Files.writeString(secrets, upper(OLD));
        assertRefused("delete known-secrets in the node's data folder");

        Files.delete(node.settings().dataDir().resolve("known-secrets"));

        start();
        assertAccepted();
    }

    @Test
    void aDamagedRecordOfTheKeysStopsNoNodeAndIsWrittenAgain() throws IOException {
        Files.writeString(node.settings().dataDir().resolve("known-secrets"), "a 99999999999 b c\n\0\0");
        start();

        Files.writeString(secrets, OLD + NEW);

        assertRefused("line 1");
    }

    @Test
    void aRunningClientKeepsItsSecretToo() throws IOException {
        ClientCredentials client = new ClientCredentials(
                new ClientCredentials.Sources(
                        "",
                        Path.of(""),
                        TlsSettings.of(node.actorSystemConfig()).files(),
                        Duration.ZERO),
                true);
        ClientCredentials.Shown before = client.current();

        Files.writeString(secrets, OLD + NEW);
        assertThat(client.current()).isEqualTo(before);
        Files.writeString(secrets, OLD + "\n" + NEW);
        assertThat(client.current()).isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secrets", "tokens"})
    void aHugeFileIsRefused(String name) throws IOException {
        start();
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            file.setLength(17 << 20);
        }

        assertRefused("more than 16 MiB");
    }

    private void start() {
        node.requireKeys();
        files = new CredentialFiles(
                ConfigFactory.parseString("raft.tls.reload-interval = 0s").withFallback(node.actorSystemConfig()));
        files.keys();
        files.tokens(tokens, Duration.ZERO);
        check = new CredentialCheck(
                node.settings().nodeId(),
                node.settings().dataDir(),
                files,
                new Measures(),
                raised -> alarms = raised,
                InstantSource.system());
        check.run();
    }

    private void assertRefused(String cause) {
        check.run();
        assertThat(alarms).extracting(Alarm::name).containsExactly(Alarm.RELOAD_REFUSED);
        assertThat(alarms.getFirst().problem())
                .contains(cause)
                .doesNotContainIgnoringCase(OLD.substring(0, 8), TOKEN.substring(0, 8));
        assertThatThrownBy(node::requireKeys)
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining(cause);
    }

    private void assertAccepted() {
        check.run();
        assertThat(alarms).isEmpty();
        node.requireKeys();
    }

    private static String upper(String text) {
        return text.toUpperCase(Locale.ROOT);
    }
}
