package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpClientSettingsTest {
    private static final Config ENDPOINT = ConfigFactory.parseString("raft.client.endpoints = [\"https://h:1\"]");

    @TempDir
    private Path folder;

    @Test
    void theDefaultsAreThoseOfReferenceConf() {
        Config reference = ClassPath.defaults();

        assertThat(HttpClientSettings.DEFAULTS.entrySet())
                .allSatisfy(entry -> assertThat(reference.getAnyRef(entry.getKey()))
                        .isEqualTo(entry.getValue().unwrapped()));
        assertThat(HttpClientSettings.DEFAULTS.getObject("raft.client").keySet())
                .isEqualTo(reference.getObject("raft.client").keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "http://db:8051, http://db:8051",
        "HTTPS://db/, https://db:443",
        "http://[::1]:8051/api/v1/, http://[::1]:8051",
        "http://my_service/balsa/, http://my_service:80/balsa"
    })
    void anAddressMayBeWrittenInSeveralWays(String written, String meant) {
        assertThat(HttpEndpoint.parse(written)).hasToString(meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db:8051",
                "http://",
                "http:db",
                "http://db:0",
                "http://db:70000",
                "http://db/a b",
                "http://db?x",
                "http://u:secret@db"
            })
    void aWrongAddressIsNamed(String address) {
        assertThatThrownBy(() -> HttpEndpoint.parse(address))
                .hasMessageContaining("http://HOST:PORT")
                .message()
                .doesNotContain("secret");
    }

    @Test
    void aVariableHasEndpointsWithCommas() {
        Config config = ClientConfig.of(Map.of("RAFT_CLIENT_ENDPOINTS", "http://a:1, http://b:2"), warning -> {})
                .config();

        assertThat(HttpClientSettings.of(config).endpoints()).hasToString("[http://a:1, http://b:2]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raft.client.endpoints = [\"db:7051\"] | is not an address of the form http://",
                "raft.client.endpoints = \"http://a,https://b\" | use one of them for all",
                "raft.client.endpoints = [\"http://a:1,http://b:2\"] | give each address as a text of its own",
                "raft.client.tokn = x | unknown key. Known here: endpoints",
                "raft.client.timeout = soon | must be a duration",
                "raft.client.token = \"Bearer secret\" | must be the token alone",
                "raft.client { token = secret, token-file = f } | remove one of them",
                "raft.client.token-file = missing | is not there",
                "raft.tls.trust-store = missing | is not there",
                "raft.tls.key-store = k | raft.tls.key-store = \"k\" is not there",
                "raft.tls.key-file = k | needs raft.tls.certificate-file too",
                "raft.tls { key-store = k, certificate-file = c } | is set together with raft.tls.certificate-file",
                "raft.tls.key-file = \"-----BEGIN PRIVATE KEY----- secret\" | must be the path of a file",
                "raft.tls.key-file = LS0tLS1CRUdJTiBsecret | must be the path of a file",
                "raft.client = 5 | raft.client"
            })
    void aWrongSettingIsNamedAndNoSecretIs(String line, String advice) {
        assertThatThrownBy(() ->
                        HttpClientSettings.of(ConfigFactory.parseString(line).withFallback(ENDPOINT)))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining(advice)
                .message()
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.client.token = abc", "raft.client.token-file = f"})
    void aTokenDoesNotCrossANetworkUnencrypted(String token) {
        List<String> endpoints = List.of("http://127.0.0.1:8051", "http://db1.example:8051");

        assertThatThrownBy(() -> HttpClientSettings.of(endpoints, ConfigFactory.parseString(token)))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("is not sent to http://db1.example:8051", "https://")
                .hasMessageNotContaining("abc");
    }

    @Test
    void aTokenGoesToLoopbackOrOverTlsOrWithTheOptOut() {
        Map<String, String> optOut = Map.of("RAFT_ANYBODY_ON_THE_NETWORK_MAY_DO_ANYTHING", "on");
        Config token = ConfigFactory.parseString("raft.client.token = abc");
        Config allowed = new ProcessSettings(optOut, new Properties(), warning -> {}).complete(token);

        assertThat(List.of(
                        HttpClientSettings.of(List.of("http://localhost:8051", "http://[::1]:8051"), token),
                        HttpClientSettings.of(List.of("https://db1.example:8051"), token),
                        HttpClientSettings.of(List.of("http://db1.example:8051"), allowed)))
                .allMatch(settings -> settings.credentials().token().isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"abc", "abc\n", "\uFEFFabc\r\n\r\n", "  abc \r"})
    void aTokenFileIsReadAsPeopleSaveIt(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), text);
        Config config = ConfigFactory.parseMap(Map.of("raft.client.token-file", file.toString()));

        assertThat(HttpClientSettings.of(config.withFallback(ENDPOINT))
                        .credentials()
                        .token())
                .contains("abc");
    }
}
