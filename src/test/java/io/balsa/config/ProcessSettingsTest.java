package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the client of a program takes from environment variables and system properties. */
final class ProcessSettingsTest {
    private static final List<String> ADDRESSES = List.of("https://named:8051");

    private final Map<String, String> variables = new HashMap<>();
    private final Properties properties = new Properties();
    private final List<Problem> warnings = new ArrayList<>();
    private final ProcessSettings process = new ProcessSettings(variables, properties, warnings::add);

    @Test
    void aVariableOverridesASystemPropertyForBothKindsOfClient() {
        variables.put("RAFT_CLIENT_TIMEOUT", "30s");
        properties.putAll(Map.of("raft.client.timeout", "15s", "raft.client.max-in-flight", "3"));

        Config actor = ClassPath.withDefaults(process.forAddresses());

        assertThat(List.of(http().client(), ClientConfig.settingsOf(actor))).allSatisfy(client -> {
            assertThat(client.timeout()).isEqualTo(Duration.ofSeconds(30));
            assertThat(client.maxInFlight()).isEqualTo(3);
        });
        assertThat(warnings).isEmpty();
    }

    /** Programs ran with such variables before they were read. */
    @ParameterizedTest
    @CsvSource({
        "RAFT_CLIENT_TIMEOUT, soon, must be a duration",
        "RAFT_CLIENT_TIMEOUT, '', must be a duration",
        "RAFT_CLIENT_TIMEOUT, 30, has no unit",
        "RAFT_CLIENT_MAX_IN_FLIGHT, 0, raft.client.max-in-flight",
        "RAFT_CLIENT_TOKEN, two words, must be the token alone",
        "RAFT_CLIENT_TOKEN_FILE, /absent/token, is not there"
    })
    void anUnusableValueIsIgnoredWithAWarning(String name, String value, String why) {
        variables.putAll(Map.of(name, value, "RAFT_CLIENT_READ_FROM", "any"));
        Config usable = ConfigFactory.parseString("raft.client.read-from = any");

        assertThat(process.forAddresses()).isEqualTo(usable);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains(name, "is ignored", why)
                .doesNotContain("two words");
        assertThat(process.complete(ConfigFactory.empty())).isEqualTo(usable);
    }

    @Test
    void ofTwoTokensThatOfTheVariableIsUsed() {
        variables.put("RAFT_CLIENT_TOKEN", "of-the-variable");
        properties.put("raft.client.token-file", "pom.xml");

        assertThat(http().credentials().token()).contains("of-the-variable");
    }

    @Test
    void aMisspeltNameIsWarnedOf() {
        variables.put("RAFT_CLIENT_TOKN", "secret");
        properties.put("raft.client.timout", "30s");

        process.forAddresses();

        assertThat(warnings)
                .extracting(Problem::text)
                .containsExactly(
                        "is not read. Did you mean RAFT_CLIENT_TOKEN?",
                        "is not read. Did you mean raft.client.timeout?");
    }

    @Test
    void nothingChoosesAnotherClusterOrOtherAddresses() {
        variables.putAll(Map.of(
                "RAFT_CLUSTER_ID", "other",
                "RAFT_GROUP", "other",
                "RAFT_CLIENT_ENDPOINTS", "http://other:8051",
                "RAFT_ENDPOINTS", "other:7051",
                "RAFT_HTTP_PORT", "tcp://10.96.0.12:8051",
                "RAFT_CLIENT_PORT", "tcp://10.96.0.13:7051",
                "RAFT_CLIENT_SERVICE_HOST", "10.96.0.13",
                "RAFT_HEARTBEAT_INTERVAL", "soon"));
        properties.putAll(Map.of("raft.peers.other", "other:7051", "pekko.actor.provider", "cluster"));

        assertThat(process.forAddresses().entrySet()).isEmpty();
        assertThat(process.complete(ConfigFactory.empty()).entrySet()).isEmpty();
        assertThat(warnings).isEmpty();
    }

    /** A node that has its id in a file leaves no sign that these are its own. */
    @Test
    void theSettingsOfANodeAreNotTheClients() {
        variables.putAll(Map.of(
                "RAFT_TLS_ENABLED", "on",
                "RAFT_TLS_TRUST_STORE", "/absent/ca.crt",
                "RAFT_MAX_COMMAND_SIZE", "1 KiB",
                "RAFT_SERIALIZER", "other"));
        properties.put("pekko.remote.artery.canonical.hostname", "of-another-system");

        assertThat(process.forAddresses().entrySet()).isEmpty();
        assertThat(warnings).singleElement().asString().contains("RAFT_TLS_TRUST_STORE", "Connection.open(config)");
    }

    @Test
    void aConfigurationGetsOnlyWhatItLeavesOut() {
        variables.putAll(Map.of(
                "RAFT_CLIENT_TIMEOUT", "30s",
                "RAFT_CLIENT_MAX_IN_FLIGHT", "3",
                "RAFT_CLIENT_TOKEN", "of-the-process",
                "RAFT_TLS_ENABLED", "on"));
        Config own = ConfigFactory.parseString("most = 5, raft.client.max-in-flight = ${most}");

        Config complete =
                process.complete(own.withFallback(ClassPath.defaults())).resolve();

        assertThat(complete.getString("raft.client.timeout")).isEqualTo("30s");
        assertThat(complete.getString("raft.client.token")).isEqualTo("of-the-process");
        assertThat(complete.getInt("raft.client.max-in-flight")).isEqualTo(5);
        assertThat(PekkoSettings.isTls(complete)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.client.token-file", "raft.tls.key-store", "raft.tls.certificate-file"})
    void aConfigurationWithCredentialsGetsNoToken(String key) {
        variables.put("RAFT_CLIENT_TOKEN", "of-the-process");
        Config own = ConfigFactory.parseMap(Map.of(key, "own"));

        assertThat(process.complete(own)).isEqualTo(own);
    }

    private HttpClientSettings http() {
        return HttpClientSettings.of(ADDRESSES, process.forAddresses());
    }
}
