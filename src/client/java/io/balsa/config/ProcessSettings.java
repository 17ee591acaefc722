package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.config.file.Spelling;
import io.balsa.threads.Log;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that a program's client takes from outside the program. An environment variable overrides a system
 * property.
 *
 * <p>Neither chooses the cluster or its addresses. A program may have inherited the variables of a node, or have some
 * of its own that begin with {@code RAFT_}, and must still reach the nodes that it names.
 */
@InternalApi
public record ProcessSettings(Map<String, String> environment, Properties properties, Consumer<Problem> warnings) {
    private static final String SECTION = "raft.client.";
    private static final String TLS = "raft.tls.";
    private static final String PROPERTIES = "system properties";

    /** The keys that only a client reads. */
    private static final List<String> OWN = defaultKeys()
            .filter(key -> key.startsWith(SECTION) && !key.equals(HttpClientSettings.ENDPOINTS))
            .toList();

    /** The keys that a client has in common with a node. */
    private static final List<String> SHARED = Stream.concat(
                    defaultKeys().filter(key -> !key.startsWith(SECTION)),
                    Stream.of(TLS + "enabled", TLS + "handshake-timeout", TLS + "max-handshakes", "raft.serializer"))
            .toList();

    /** Pekko's settings have no variables. */
    private static final String RETURN_ADDRESS = "pekko.remote.artery.canonical.hostname";

    /** With any of these, the shared keys describe a node: they have its certificate, and the limits of its cluster. */
    private static final List<String> OF_A_NODE = List.of("raft.node-id", "raft.data-dir", "raft.discovery.address");

    private static final List<String> TOKENS = List.of(SECTION + "token", SECTION + "token-file");
    private static final List<String> CERTIFICATES = List.of(TLS + "key-store", TLS + "certificate-file");

    private static final Set<Problem> LOGGED = ConcurrentHashMap.newKeySet();

    /** Returns the settings of this process. Each warning is logged once. */
    public static ProcessSettings real() {
        return new ProcessSettings(System.getenv(), System.getProperties(), warning -> {
            if (isFirst(warning)) {
                new Log(ProcessSettings.class).warn("{} {}", warning.place(), warning.text());
            }
        });
    }

    /** Returns true only the first time that this process has a warning. */
    static boolean isFirst(Problem warning) {
        return LOGGED.add(warning);
    }

    private static Stream<String> defaultKeys() {
        return HttpClientSettings.DEFAULTS.entrySet().stream().map(Map.Entry::getKey);
    }

    /** Returns the configuration of a client for which the program has given only addresses. */
    public Config forAddresses() {
        Config shared = read(SHARED).withFallback(properties(List.of(RETURN_ADDRESS)));
        Config node = read(OF_A_NODE);
        if (node.isEmpty()) {
            return checked(read(OWN).withFallback(shared));
        }
        SHARED.stream()
                .filter(key -> key.startsWith(TLS) && shared.hasPath(key))
                .findFirst()
                .ifPresent(key -> warnings.accept(Problem.at(
                        shared.getValue(key).origin(),
                        "is not used by Connection.open(address): raft.tls belongs to a node here, because "
                                + node.entrySet().iterator().next().getKey()
                                + " is set. To use it, call Connection.open(config)")));
        return checked(read(OWN));
    }

    /**
     * Adds the keys of {@code raft.client} that a configuration leaves out. It gets no token if it has any credentials.
     *
     * @param config need not be resolved
     */
    public Config complete(Config config) {
        boolean hasCredentials =
                Stream.concat(TOKENS.stream(), CERTIFICATES.stream()).anyMatch(key -> isSet(config, key));
        List<String> missing = OWN.stream()
                .filter(key -> !isSet(config, key) && !(hasCredentials && TOKENS.contains(key)))
                .toList();
        Config added = checked(read(missing));
        return added.isEmpty() ? config : added.withFallback(config);
    }

    private static boolean isSet(Config config, String key) {
        try {
            return ConfigReader.find(config, key)
                    .filter(value -> !ConfigReader.isDefault(value.origin()))
                    .isPresent();
        } catch (ConfigException.NotResolved substitution) {
            return true;
        }
    }

    private Config read(List<String> keys) {
        return variables(keys, environment).withFallback(properties(keys));
    }

    private Config properties(List<String> keys) {
        return ConfigFactory.parseMap(
                keys.stream()
                        .filter(key -> properties.getProperty(key) != null)
                        .collect(Collectors.toMap(key -> key, properties::getProperty)),
                PROPERTIES);
    }

    /** Returns the values that variables have for these keys. */
    static Config variables(Collection<String> keys, Map<String, String> environment) {
        Config layer = ConfigFactory.empty();
        for (String key : keys) {
            String name = ConfigReader.variable(key);
            if (environment.containsKey(name)) {
                layer = layer.withFallback(
                        ConfigFactory.parseMap(Map.of(key, environment.get(name)), "environment variable " + name));
            }
        }
        return layer;
    }

    /** Warns of what will not do what was meant. The client reports invalid values when it reads them. */
    private Config checked(Config given) {
        given.entrySet().forEach(setting -> ConfigReader.find(HttpClientSettings.DEFAULTS, setting.getKey())
                .flatMap(usual -> ValueType.missingUnit(setting.getValue(), usual))
                .ifPresent(why ->
                        warnings.accept(Problem.at(setting.getValue().origin(), setting.getKey() + "  " + why))));
        warnOfSpelling("environment variable ", environment.keySet(), ConfigReader::variable);
        warnOfSpelling("the system property ", properties.stringPropertyNames(), UnaryOperator.identity());
        return given;
    }

    /** A similar name is no error, because it may be the program's own. */
    private void warnOfSpelling(String kind, Set<String> names, UnaryOperator<String> nameOfKey) {
        List<String> known = OWN.stream().map(nameOfKey).toList();
        for (String name : new TreeSet<>(names)) {
            if (name.startsWith(nameOfKey.apply("raft.")) && !known.contains(name)) {
                Spelling.closest(name, known)
                        .ifPresent(meant -> warnings.accept(
                                new Problem(kind + name, 0, "is not read. Did you mean " + meant + "?")));
            }
        }
    }
}
