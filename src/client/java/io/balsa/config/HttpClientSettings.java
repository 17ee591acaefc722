package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.tls.keys.ClientCredentials;
import io.balsa.tls.keys.TlsFiles;
import io.balsa.tls.keys.UnusableFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The settings of a client that uses the HTTP port.
 *
 * @param clusterId {@code raft.cluster-id}; empty when it is not set
 * @param group {@code raft.group}; empty when it is not set
 */
@InternalApi
public record HttpClientSettings(
        List<HttpEndpoint> endpoints,
        String clusterId,
        String group,
        ClientSettings client,
        ClientCredentials credentials) {
    private static final String SECTION = "raft.client";
    static final String ENDPOINTS = "raft.client.endpoints";
    private static final String TOKEN = "raft.client.token";
    private static final String TOKEN_FILE = "raft.client.token-file";
    static final String OPT_OUT = "raft.anybody-on-the-network-may-do-anything";
    private static final String SOURCE = "configuration";

    /** What a client needs of {@code reference.conf}, which {@code balsa-client} lacks. A test compares the two. */
    static final Config DEFAULTS = ConfigFactory.parseMap(
            Map.ofEntries(
                    Map.entry(ENDPOINTS, List.of()),
                    Map.entry(OPT_OUT, "off"),
                    Map.entry(TOKEN, ""),
                    Map.entry(TOKEN_FILE, ""),
                    Map.entry("raft.client.timeout", "5 s"),
                    Map.entry("raft.client.max-in-flight", 8),
                    Map.entry("raft.client.max-pending", "64 MiB"),
                    Map.entry("raft.client.read-from", "leader"),
                    Map.entry("raft.max-command-size", "1 MiB"),
                    Map.entry("raft.session.window", 8192),
                    Map.entry("raft.read.clock-drift-percent", 10),
                    Map.entry("raft.tls.secret-file", ""),
                    Map.entry("raft.tls.key-store", ""),
                    Map.entry("raft.tls.certificate-file", ""),
                    Map.entry("raft.tls.key-file", ""),
                    Map.entry("raft.tls.trust-store", ""),
                    Map.entry("raft.tls.password-file", ""),
                    Map.entry("raft.tls.reload-interval", "10 s")),
            "reference.conf of balsa-client");

    /** Returns these settings for the tunnel to a group. The node must be told if that may be a shard. */
    public HttpClientSettings forGroup(String wanted) {
        return ShardSet.mayBeShard(wanted)
                ? new HttpClientSettings(
                        endpoints.stream()
                                .map(endpoint -> endpoint.forShard(wanted))
                                .toList(),
                        clusterId,
                        wanted,
                        client,
                        credentials)
                : this;
    }

    /** Returns whether one of these addresses is meant for HTTP. */
    public static boolean hasHttp(List<String> addresses) {
        return addresses.stream().anyMatch(HttpEndpoint::isMeant);
    }

    /** Returns whether a configuration has {@code raft.client.endpoints}, be they right or wrong. */
    public static boolean hasEndpoints(Config config) {
        try {
            return !addresses(config.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true)))
                    .isEmpty();
        } catch (ConfigException unresolved) {
            return false;
        }
    }

    /** Returns {@code raft.client.endpoints}: a list, or a text with commas as a variable has it. */
    public static List<String> addresses(Config config) {
        Optional<ConfigValue> value = ConfigReader.find(config, ENDPOINTS).filter(set -> set.unwrapped() != null);
        List<?> parts = value.map(set -> set instanceof ConfigList list
                        ? list.unwrapped()
                        : Arrays.asList(set.unwrapped().toString().split(",", -1)))
                .orElse(List.of());
        return parts.stream()
                .map(part -> String.valueOf(part).strip())
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /**
     * Reads the settings, and the files that they name.
     *
     * @throws BadConfigException naming every problem at once
     */
    public static HttpClientSettings of(Config config) {
        ConfigReader reader = reader(config);
        return read(reader, endpoints(reader));
    }

    /**
     * Does the same with other endpoints.
     *
     * @throws IllegalArgumentException when one of them is no HTTP address
     */
    public static HttpClientSettings of(List<String> endpoints, Config config) {
        return read(reader(config), endpoints.stream().map(HttpEndpoint::parse).toList());
    }

    /**
     * Returns the configuration from these variables, if a client on HTTP knows all of them. That takes a fraction of
     * the time in which the defaults of a node and its libraries are read.
     */
    static Optional<Config> ofVariables(Map<String, String> environment) {
        Map<String, String> unread = new HashMap<>(environment);
        unread.keySet().removeIf(name -> !name.startsWith("RAFT_") || name.equals("RAFT_ENDPOINTS"));
        List<String> keys = DEFAULTS.entrySet().stream().map(Map.Entry::getKey).toList();
        keys.forEach(key -> unread.remove(ConfigReader.variable(key)));
        Config config = ProcessSettings.variables(keys, environment).withFallback(DEFAULTS);
        boolean hasProperties = System.getProperties().stringPropertyNames().stream()
                .anyMatch(name -> name.startsWith("raft.") || name.startsWith("pekko."));
        return unread.isEmpty() && !hasProperties ? Optional.of(config) : Optional.empty();
    }

    static ConfigReader reader(Config config) {
        try {
            return new ConfigReader(config.withFallback(DEFAULTS).resolve(), DEFAULTS, SOURCE);
        } catch (ConfigException unresolved) {
            throw new BadConfigException(List.of(new Problem(SOURCE, 0, unresolved.getMessage())));
        }
    }

    /** Checks the settings that only this kind of client uses, without reading their files. */
    static void check(ConfigReader reader) {
        endpoints(reader);
        token(reader);
        reader.read(OPT_OUT, ValueType.SWITCH);
    }

    private static HttpClientSettings read(ConfigReader reader, List<HttpEndpoint> endpoints) {
        reportUnknownKeys(reader);
        checkEncryption(reader, endpoints);
        String clusterId = name(reader, "raft.cluster-id");
        String group = name(reader, "raft.group");
        ClientSettings client = new ClientSettingsReader(reader).read();
        ClientCredentials.Sources sources = new ClientCredentials.Sources(
                token(reader),
                file(reader, TOKEN_FILE),
                TlsFiles.of(setting -> file(reader, setting)),
                reader.read(
                        "raft.tls.reload-interval", ValueType.DURATION, Duration.ofMillis(100), Duration.ofHours(1)));
        reader.throwIfInvalid();
        try {
            boolean secure = endpoints.stream().anyMatch(HttpEndpoint::secure);
            return new HttpClientSettings(
                    endpoints.stream().distinct().toList(),
                    clusterId,
                    group,
                    client,
                    new ClientCredentials(sources, secure));
        } catch (UnusableFileException unusable) {
            throw BadConfigException.of(reader.config().getValue(unusable.key()).origin(), unusable.getMessage());
        }
    }

    /** A client follows no redirect and learns no further address, so its token goes only to these endpoints. */
    private static void checkEncryption(ConfigReader reader, List<HttpEndpoint> endpoints) {
        if (endpoints.stream().map(HttpEndpoint::secure).distinct().count() > 1) {
            reader.addProblem(ENDPOINTS, endpoints + " has both http:// and https://; use one of them for all");
        }
        String key = reader.read(TOKEN, ValueType.TEXT).isBlank() ? TOKEN_FILE : TOKEN;
        if (!reader.read(OPT_OUT, ValueType.SWITCH)
                && !reader.read(key, ValueType.TEXT).isBlank()) {
            endpoints.stream()
                    .filter(endpoint -> !endpoint.secure() && !HostName.isLoopback(endpoint.host()))
                    .findFirst()
                    .ifPresent(plain -> reader.addProblem(
                            key,
                            key + "  is not sent to " + plain + ", because it would cross the network unencrypted. Use"
                                    + " https://, or set " + OPT_OUT + " = on (" + ConfigReader.variable(OPT_OUT)
                                    + ")"));
        }
    }

    private static List<HttpEndpoint> endpoints(ConfigReader reader) {
        try {
            return addresses(reader.config()).stream().map(HttpEndpoint::parse).toList();
        } catch (IllegalArgumentException malformed) {
            reader.addProblem(ENDPOINTS, ENDPOINTS + "  " + malformed.getMessage());
            return List.of();
        }
    }

    /** The message must not show the token. */
    private static String token(ConfigReader reader) {
        String token = reader.read(TOKEN, ValueType.TEXT).strip();
        if (!token.isEmpty() && !ClientCredentials.isToken(token)) {
            reader.addProblem(TOKEN, TOKEN + "  must be the token alone: visible ASCII characters without a space");
        }
        if (!token.isEmpty() && !reader.read(TOKEN_FILE, ValueType.TEXT).isEmpty()) {
            reader.addProblem(TOKEN, TOKEN + "  is set together with " + TOKEN_FILE + "; remove one of them");
        }
        return token;
    }

    private static Path file(ConfigReader reader, String key) {
        return reader.path(key, reader.read(key, ValueType.TEXT), "must be the path of a file");
    }

    private static String name(ConfigReader reader, String key) {
        if (reader.origin(key).isEmpty() || !reader.config().hasPath(key)) {
            return "";
        }
        String name = reader.required(key, "");
        if (reader.usable(key) && !NodeId.isOne(name)) {
            reader.reject(key, "must be 1 to 64 letters, digits, dots, dashes or underscores");
        }
        return name;
    }

    private static void reportUnknownKeys(ConfigReader reader) {
        TreeSet<String> known = new TreeSet<>(DEFAULTS.getObject(SECTION).keySet());
        if (ConfigReader.find(reader.config(), SECTION).orElse(null) instanceof ConfigObject given) {
            given.keySet().stream()
                    .filter(key -> !known.contains(key))
                    .forEach(key -> reader.add(
                            Optional.of(given.get(key).origin()),
                            SECTION + "." + key + "  unknown key. Known here: " + String.join(", ", known)));
        }
    }
}
