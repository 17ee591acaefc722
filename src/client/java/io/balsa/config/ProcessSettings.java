package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.threads.Log;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * <p>Only the keys of {@code raft.client} are read, without the endpoints, and the opt-out of protection.
 * A program may have inherited the variables
 * of a node, or have some of its own that begin with {@code RAFT_}, and must still reach the nodes that it names. For
 * the same reason, an unusable value causes a warning and not an error.
 */
@InternalApi
public record ProcessSettings(Map<String, String> environment, Properties properties, Consumer<Problem> warnings) {
    private static final String SECTION = "raft.client.";
    private static final String TLS = "raft.tls.";
    private static final String PROPERTIES = "system properties";

    /** The keys that only a client reads, and the one that lets it send a token over plain HTTP. */
    private static final List<String> OWN = defaultKeys()
            .filter(key -> key.startsWith(SECTION) || key.equals(HttpClientSettings.OPT_OUT))
            .filter(key -> !key.equals(HttpClientSettings.ENDPOINTS))
            .sorted()
            .toList();

    /** The keys with which a client on HTTP sets up TLS. A node has the same ones. */
    private static final List<String> OF_TLS =
            defaultKeys().filter(key -> key.startsWith(TLS)).toList();

    private static final List<String> TOKENS = List.of(SECTION + "token", SECTION + "token-file");
    private static final List<String> CERTIFICATES =
            List.of(TLS + "secret-file", TLS + "key-store", TLS + "certificate-file");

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
        variables(OF_TLS, environment).withFallback(properties(OF_TLS)).entrySet().stream()
                .findFirst()
                .ifPresent(setting -> warnings.accept(Problem.at(
                        setting.getValue().origin(),
                        "is not used by Connection.open(address), because it may belong to a node. To use it, put"
                                + " raft.tls into the configuration of Connection.open(config)")));
        return read(OWN);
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
        Config added = read(missing);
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

    /** Returns the usable values of these keys, and warns of the others. */
    private Config read(List<String> keys) {
        warnOfSpelling("environment variable ", environment.keySet(), ConfigReader::variable);
        warnOfSpelling("the system property ", properties.stringPropertyNames(), UnaryOperator.identity());
        return withUsable(withUsable(ConfigFactory.empty(), variables(keys, environment)), properties(keys));
    }

    /** Adds the values of a layer that the earlier ones leave out, one by one. */
    private Config withUsable(Config earlier, Config layer) {
        Config usable = earlier;
        for (String key : OWN) {
            if (layer.hasPath(key) && !earlier.hasPath(key)) {
                Config tried = usable.withFallback(layer.withOnlyPath(key));
                Optional<String> flaw = flaw(tried, key);
                flaw.ifPresent(
                        why -> warnings.accept(Problem.at(layer.getValue(key).origin(), "is ignored: " + why)));
                usable = flaw.isEmpty() ? tried : usable;
            }
        }
        return usable;
    }

    /** Returns why a client cannot use the value of a key, or why it probably does not mean what it says. */
    private static Optional<String> flaw(Config settings, String key) {
        try {
            HttpClientSettings.of(List.of(), settings);
        } catch (BadConfigException invalid) {
            return Optional.of(invalid.problems().get(0).text());
        }
        return ValueType.missingUnit(settings.getValue(key), HttpClientSettings.DEFAULTS.getValue(key))
                .map(why -> key + "  " + why);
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
