package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.balsa.tls.keys.PemFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Reads values of a configuration and collects all problems, instead of stopping at the first one.
 *
 * <p>An invalid value is recorded and replaced by its default, so that the other values can be checked too. Checks that
 * compare two values skip invalid ones.
 */
final class ConfigReader {
    private final Config config;
    private final Config defaults;
    private final String source;
    /** A set, because some values are read twice. */
    private final Set<Problem> problems = new LinkedHashSet<>();

    private final Set<Problem> warnings = new LinkedHashSet<>();

    private final Set<String> unusable = new HashSet<>();

    /**
     * @param config the whole configuration, resolved, defaults included
     * @param source the source to name for problems that have no place in a file
     */
    ConfigReader(Config config, Config defaults, String source) {
        this.config = config;
        this.defaults = defaults;
        this.source = source;
    }

    <T extends Comparable<T>> T read(String key, ValueType<T> valueType) {
        if (isInBadSection(key)) {
            return valueType.get().apply(defaults, key);
        }
        try {
            return valueType.get().apply(config, key);
        } catch (ConfigException wrong) {
            reject(key, "must be " + valueType.what());
            return valueType.get().apply(defaults, key);
        }
    }

    /** Reads a value that must be within bounds, both included. */
    <T extends Comparable<T>> T read(String key, ValueType<T> valueType, T least, T most) {
        T value = read(key, valueType);
        if (usable(key) && (value.compareTo(least) < 0 || value.compareTo(most) > 0)) {
            String bounds =
                    valueType.show().apply(least) + " to " + valueType.show().apply(most);
            addProblem(key, key + " " + valueType.show().apply(value) + " must be from " + bounds);
        }
        return value;
    }

    long size(String key, long least, long most) {
        return read(key, ValueType.SIZE, least, most);
    }

    int count(String key, long most) {
        return (int) (long) read(key, ValueType.COUNT, 1L, most);
    }

    /** Reads one of two words. */
    String oneOf(String key, String one, String other) {
        String word = read(key, ValueType.TEXT);
        if (usable(key) && !word.equals(one) && !word.equals(other)) {
            reject(key, "must be " + one + " or " + other);
        }
        return word;
    }

    /** Turns the text at a key into a path, or records that it breaks the rule. No message shows a private key. */
    Path path(String key, String text, String rule) {
        if (PemFile.isContent(text)) {
            addProblem(
                    key, key + "  must be the path of a file, but is the content of one; save it, and name the file");
            return Path.of("");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException notAPath) {
            reject(key, rule);
            return Path.of("");
        }
    }

    /** Reads a text that has no default. If it is missing, records a problem and returns an empty text. */
    String required(String key, String hint) {
        if (isInBadSection(key)) {
            return "";
        }
        if (!config.hasPath(key)) {
            addProblem(key, key + "  is missing. " + hint);
            return "";
        }
        try {
            return config.getString(key);
        } catch (ConfigException wrong) {
            reject(key, "must be a text");
            return "";
        }
    }

    Config config() {
        return config;
    }

    /** Returns all keys under {@code raft} with their defaults. */
    ConfigObject known() {
        return defaults.getObject("raft");
    }

    /** Returns whether the key's section is not a section, which is already recorded as a problem. */
    boolean isInBadSection(String key) {
        boolean lost = unusable.stream().anyMatch(section -> key.startsWith(section + "."));
        if (lost) {
            unusable.add(key);
        }
        return lost;
    }

    /** Returns whether the values at these keys were read without a problem. */
    boolean usable(String... keys) {
        return Set.of(keys).stream().noneMatch(unusable::contains);
    }

    /** Records that the value at this key is invalid. The message shows the value. */
    void reject(String key, String why) {
        addProblem(key, key + " = " + shown(key) + " " + why);
    }

    /** Records a problem with the value at this key. */
    void addProblem(String key, String text) {
        unusable.add(key);
        add(origin(key), text);
    }

    void add(Optional<ConfigOrigin> place, String text) {
        problems.add(place.map(origin -> Problem.at(origin, text)).orElse(new Problem(source, 0, text)));
    }

    /** Records a setting that has no effect, or probably another one than was meant. A node starts with it. */
    void warn(Problem warning) {
        warnings.add(warning);
    }

    /** Returns the warnings, sorted by file and line. */
    List<Problem> warnings() {
        return warnings.stream().sorted().toList();
    }

    /**
     * @throws BadConfigException when there was any problem
     */
    void throwIfInvalid() {
        if (!problems.isEmpty()) {
            throw new BadConfigException(List.copyOf(problems));
        }
    }

    private String shown(String key) {
        return find(config, key)
                .map(value -> value.valueType() == ConfigValueType.OBJECT
                        ? "{ }"
                        : value.render(ConfigRenderOptions.concise()))
                .orElse("nothing");
    }

    /** Returns where the value at this key was set, even if it is null; empty for a default. */
    Optional<ConfigOrigin> origin(String key) {
        return find(config, key).map(ConfigValue::origin).filter(origin -> !isDefault(origin));
    }

    /**
     * Returns the environment variable for a key: {@code RAFT_ELECTION_TIMEOUT_MIN} for {@code
     * raft.election-timeout.min}.
     */
    static String variable(String key) {
        return key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Returns whether a value comes from a {@code reference.conf}. */
    static boolean isDefault(ConfigOrigin origin) {
        return origin.description().startsWith("reference.conf");
    }

    /** Returns the value at a path. Unlike the library it also finds null values. */
    static Optional<ConfigValue> find(Config config, String path) {
        ConfigValue value = config.root();
        for (String key : ConfigUtil.splitPath(path)) {
            value = value instanceof ConfigObject section ? section.get(key) : null;
        }
        return Optional.ofNullable(value);
    }
}
