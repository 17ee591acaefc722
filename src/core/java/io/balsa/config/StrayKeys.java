package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Reports settings of Balsa that stand outside {@code raft}, where they have no effect: after its closing brace, under
 * {@code Raft} or {@code balsa}, or in quotes. Such a key may also belong to a program or serve a substitution, so it
 * gets a warning. A file is refused only if Balsa alone reads it, and the node would use a default in its place.
 */
final class StrayKeys {
    /** The settings that protect a node. Their defaults leave it open. */
    private static final Set<String> PROTECTING =
            Set.of("raft.http.token-file", "raft.http.tls", "raft.tls.secret-file", "raft.tls.enabled");

    private static final Set<String> WITHOUT_DEFAULT = Set.of("raft.cluster-id", "raft.node-id");
    private static final Pattern PEER = Pattern.compile("raft\\.(http\\.)?peers\\.[A-Za-z0-9_-]+");
    private static final Set<String> OFF = Set.of("", "off", "false", "no", "null");

    /** Keys that many applications have for themselves. */
    private static final Pattern COMMON =
            Pattern.compile("[^.]*|http\\.(enabled|host|port|idle-timeout|max-connections)"
                    + "|client\\.(timeout|endpoints|token)|tls\\.enabled");

    /** The common keys that a client would read under {@code raft}. */
    private static final Pattern OF_CLIENT = Pattern.compile("cluster-id|client\\..*|tls\\.enabled");

    /** The sections that the libraries of a node read. */
    private static final Set<String> READ = Set.of("raft", "pekko", "ssl-config");

    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\??([^}]+)}");

    private final ConfigReader configReader;
    private final Set<String> names;

    /** The settings that are no sections, by their {@link Spelling#letters}. */
    private final Map<String, String> settings = new HashMap<>();

    private final Set<String> substituted = new HashSet<>();

    /** The values outside {@code raft} that are no defaults, by their paths. */
    private final SortedMap<String, ConfigValue> outside = new TreeMap<>();

    private StrayKeys(ConfigReader configReader) {
        this.configReader = configReader;
        this.names = UnknownKeys.names(configReader.known());
        configReader.known().toConfig().entrySet().stream()
                .map(entry -> "raft." + entry.getKey())
                .forEach(name -> settings.put(Spelling.letters(name), name));
        WITHOUT_DEFAULT.forEach(name -> settings.put(Spelling.letters(name), name));
        configReader.config().root().withoutKey("raft").forEach((key, value) -> collect(quoted(key), value));
    }

    /**
     * Checks the file of a node that runs only Balsa's code.
     *
     * @param file the same file before it was resolved
     */
    static void ofNode(ConfigReader configReader, Config file) {
        StrayKeys stray = new StrayKeys(configReader).without(file);
        Set<String> sections = stray.sectionsInUse();
        stray.outside.forEach((path, value) -> {
            Optional<String> meant = stray.meant(path).or(() -> ofHttpWithoutItsSection(path));
            meant.filter(key -> stray.differs(key, value)).ifPresent(key -> stray.refuseOrWarn(path, value, key));
            if (meant.isEmpty() && value.origin().filename() != null && sections.add(section(path))) {
                stray.warnOfUnread(
                        path,
                        value,
                        "and nothing reads it. " + stray.guess(path).orElse("Remove it"));
            }
        });
    }

    /** Checks the file of a node in which the user's own program or state machine may have settings too. */
    static void ofSharedFile(ConfigReader configReader, Config file) {
        StrayKeys stray = new StrayKeys(configReader).without(file);
        Set<String> sections = stray.sectionsInUse();
        stray.outside.forEach((path, value) -> {
            Optional<String> meant = stray.meant(path);
            meant.filter(key -> stray.differs(key, value)).ifPresent(key -> stray.warn(path, value, key));
            if (meant.isEmpty() && value.origin().filename() != null && !sections.contains(section(path))) {
                stray.guess(path)
                        .filter(guess -> !COMMON.matcher(path).matches()
                                || PROTECTING.stream().anyMatch(guess::contains))
                        .ifPresent(guess -> stray.warnOfUnread(path, value, "so Balsa ignores it. " + guess));
            }
        });
    }

    /** Checks the file of the command line, which may be that of an application too. */
    static void ofClient(ConfigReader configReader, Config file) {
        StrayKeys stray = new StrayKeys(configReader).without(file);
        stray.outside.forEach((path, value) -> stray.meant(path)
                .filter(key -> !COMMON.matcher(path).matches()
                        || OF_CLIENT.matcher(path).matches())
                .filter(key -> stray.differs(key, value))
                .ifPresent(key -> stray.warn(path, value, key)));
    }

    /** Checks the configuration of an application. A key that is also set under {@code raft} is the application's. */
    static void ofApplication(ConfigReader configReader) {
        StrayKeys stray = new StrayKeys(configReader);
        stray.outside.forEach((path, value) -> stray.meant(path)
                .filter(key -> !COMMON.matcher(path).matches()
                        && configReader.origin(key).isEmpty())
                .filter(key -> stray.differs(key, value))
                .ifPresent(key -> stray.warn(path, value, key)));
    }

    private void collect(String path, ConfigValue value) {
        ConfigOrigin origin = value.origin();
        if (ConfigReader.isDefault(origin) || origin.description().startsWith(RequiredPekkoEntries.FILE)) {
            return;
        }
        if (value instanceof ConfigObject section) {
            section.forEach((key, inner) -> collect(path + "." + quoted(key), inner));
        } else {
            outside.put(path, value);
        }
    }

    private static String quoted(String key) {
        return ConfigUtil.joinPath(key);
    }

    private static String section(String path) {
        return ConfigUtil.splitPath(path).get(0);
    }

    /** Returns the sections of the libraries, and those that a setting of Pekko names, such as a dispatcher. */
    private Set<String> sectionsInUse() {
        Set<String> sections = new HashSet<>(READ);
        outside.forEach((path, value) -> {
            if (path.startsWith("pekko.")) {
                sections.add(text(value).replaceFirst("\\..*", ""));
            }
        });
        return sections;
    }

    /** Drops the values that the file refers to, and gives each other one the place at which the file sets it. */
    private StrayKeys without(Config file) {
        SUBSTITUTION
                .matcher(file.root().render(ConfigRenderOptions.concise()))
                .results()
                .forEach(found -> noteSubstitution(found.group(1)));
        outside.keySet().removeIf(path -> substituted.stream().anyMatch(used -> (path + ".").startsWith(used + ".")));
        outside.replaceAll((path, value) -> place(file.root(), ConfigUtil.splitPath(path))
                .filter(origin -> origin.filename() != null)
                .map(value::withOrigin)
                .orElse(value));
        return this;
    }

    /** Returns where a file that is not resolved sets a path. A resolved value has the origin of its substitutions. */
    private static Optional<ConfigOrigin> place(ConfigValue value, List<String> steps) {
        if (steps.isEmpty() || !(value instanceof ConfigObject section)) {
            return Optional.of(value.origin());
        }
        try {
            return Optional.ofNullable(section.get(steps.get(0)))
                    .flatMap(inner -> place(inner, steps.subList(1, steps.size())));
        } catch (ConfigException.NotResolved mergedWithASubstitution) {
            return Optional.of(value.origin());
        }
    }

    /** When a file is included within a section, the library puts that section before its substitutions. */
    private void noteSubstitution(String path) {
        substituted.add(path);
        if (path.contains(".") && !names.contains(path)) {
            noteSubstitution(path.substring(path.indexOf('.') + 1));
        }
    }

    /** Returns the setting of Balsa that a path outside {@code raft} spells. */
    private Optional<String> meant(String path) {
        List<String> steps =
                List.of(String.join(".", ConfigUtil.splitPath(path)).split("\\.", -1));
        for (int step = steps.size() - 2; step >= 0; step--) {
            if (isOwnName(steps.get(step))) {
                return setting(steps.subList(step + 1, steps.size()));
            }
        }
        boolean ofPekko = steps.get(0).equals("pekko") && !ClassPath.defaults().hasPathOrNull(path);
        return setting(ofPekko ? steps.subList(1, steps.size()) : steps);
    }

    /** Returns the protection that a line such as {@code token-file = tokens} was to turn on. */
    private static Optional<String> ofHttpWithoutItsSection(String path) {
        return Optional.of("raft.http." + path).filter(PROTECTING::contains);
    }

    private static boolean isOwnName(String step) {
        String word = step.toLowerCase(Locale.ROOT);
        return word.equals("balsa") || Spelling.isSlip(word, "raft");
    }

    private Optional<String> setting(List<String> steps) {
        String key = "raft." + String.join(".", steps);
        return PEER.matcher(key).matches()
                ? Optional.of(key)
                : Optional.ofNullable(settings.get(Spelling.letters(key)));
    }

    private boolean differs(String key, ConfigValue value) {
        return !ConfigReader.find(configReader.config(), key)
                .map(StrayKeys::text)
                .equals(Optional.of(text(value)));
    }

    private static String text(ConfigValue value) {
        return String.valueOf(value.unwrapped());
    }

    private void refuseOrWarn(String path, ConfigValue value, String key) {
        if (value.origin().filename() != null && configReader.origin(key).isEmpty()) {
            boolean protects = PROTECTING.contains(key) && !OFF.contains(text(value));
            String effect = protects ? "it would not protect this node" : "the node would ignore it";
            configReader.add(
                    Optional.of(value.origin()),
                    path + "  is outside raft { }, so " + effect + ". Write " + key + withoutQuotes(path)
                            + "; if the line is not for Balsa, remove it, or also set " + key + " to its default");
        } else {
            warn(path, value, key);
        }
    }

    private void warn(String path, ConfigValue value, String key) {
        configReader.warn(Problem.at(
                value.origin(),
                path + "  is outside raft { }, so Balsa ignores it. Write " + key + withoutQuotes(path)));
    }

    private static String withoutQuotes(String path) {
        return path.startsWith("\"") ? ", without quotes" : "";
    }

    private void warnOfUnread(String path, ConfigValue value, String effect) {
        configReader.warn(Problem.at(value.origin(), path + "  is outside raft { }, " + effect));
    }

    /** Returns a question that names the settings which a path resembles. */
    private Optional<String> guess(String path) {
        Set<String> likely = new TreeSet<>(names);
        likely.removeIf(name -> !name.endsWith("." + path));
        if (likely.isEmpty()) {
            Spelling.closest("raft." + path.replaceFirst("(?i)^(raft|balsa)\\.", ""), names)
                    .ifPresent(likely::add);
        }
        return likely.isEmpty() ? Optional.empty() : Optional.of("Did you mean " + String.join(" or ", likely) + "?");
    }
}
