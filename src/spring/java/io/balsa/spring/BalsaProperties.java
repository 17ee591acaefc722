package io.balsa.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The properties {@code balsa.*} of an application, as the settings {@code raft.*} of Balsa. This class checks no
 * value: the node and the client do, and each value carries the place where the application has set it.
 *
 * @param mode what the application is to its cluster
 * @param automatic whether the settings have chosen the mode, and not {@code balsa.mode}
 * @param config the settings that the application has set, without defaults
 * @param members {@code balsa.peers} of each source that has some, in Spring's order of priority
 */
record BalsaProperties(Mode mode, boolean automatic, Config config, List<Founders.Part> members) {
    /** The settings that make a node one particular member. An application with any of them is not in development. */
    static final List<String> IDENTITY =
            List.of("raft.cluster-id", "raft.node-id", "raft.peers", "raft.join", "raft.discovery", "raft.data-dir");

    /** Those of them that a client has no use for. */
    static final List<String> MEMBER = List.of("raft.node-id", "raft.join", "raft.discovery", "raft.data-dir");

    static final String ENDPOINTS = "raft.client.endpoints";

    private static final String MODE = "raft.mode";
    private static final String PEKKO = "raft.pekko";

    /**
     * The core's {@code reference.conf}, which the build copies beside this class, because the client without Pekko has
     * none. The two properties of the starter itself are added.
     */
    private static final ConfigObject KNOWN = ConfigFactory.parseResources(BalsaProperties.class, "reference.conf")
            .withFallback(ConfigFactory.parseResources(BalsaProperties.class, "starter.conf"))
            .getObject("raft");

    /**
     * Reads all property sources, in Spring's order of priority.
     *
     * @throws StartFailure when {@code balsa.mode} is wrong
     */
    static BalsaProperties of(Environment environment) {
        PropertySourcesPlaceholdersResolver placeholders = new PropertySourcesPlaceholdersResolver(environment);
        List<SourceReader> sources = new ArrayList<>();
        ConfigurationPropertySources.get(environment)
                .forEach(source -> sources.add(new SourceReader(source, placeholders, KNOWN)));
        List<String> names =
                sources.stream().flatMap(SourceReader::exactNamesOfMembers).toList();
        sources.forEach(source -> source.spellMembersAs(names));
        Config all = sources.stream().map(SourceReader::config).reduce(ConfigFactory.empty(), Config::withFallback);
        Config settings = all.withoutPath(MODE).withoutPath(PEKKO);
        return new BalsaProperties(
                mode(all),
                isAutomatic(all),
                all.hasPath(PEKKO) ? settings.withValue("pekko", all.getValue(PEKKO)) : settings,
                sources.stream().flatMap(source -> source.members().stream()).toList());
    }

    /** @throws StartFailure when the endpoints are a map, or a list without its first element */
    void requireListOfEndpoints() {
        if (config.hasPath(ENDPOINTS) && config.getValue(ENDPOINTS) instanceof ConfigObject) {
            throw new StartFailure("balsa.client.endpoints must be a list that begins at [0], or a text with commas."
                    + " Spring takes a list from one source, so name all endpoints there:\n\n"
                    + String.join("\n", describe(List.of(ENDPOINTS))));
        }
    }

    /** Returns a line for each property at or below these paths, with its place. A value may be secret. */
    List<String> describe(List<String> paths) {
        return paths.stream()
                .flatMap(path -> config.withOnlyPath(path).entrySet().stream())
                .map(set -> place(set) + (isEmpty(set.getValue()) ? " is empty" : " is set"))
                .sorted()
                .toList();
    }

    /** Returns a line for each property that is no setting, with its place and the names that its section has. */
    List<String> unknown() {
        return config.withOnlyPath("raft").entrySet().stream()
                .flatMap(set -> knownInstead(set.getKey())
                        .map(known -> place(set) + "  is no setting. Known here: "
                                + String.join(", ", new TreeSet<>(known.keySet())))
                        .stream())
                .sorted()
                .toList();
    }

    /**
     * Returns the section in which a path goes wrong. Members, sets of shards and settings of Pekko may have any
     * name.
     */
    private static Optional<ConfigObject> knownInstead(String path) {
        List<String> keys = ConfigUtil.splitPath(path);
        ConfigObject section = KNOWN;
        for (int index = 1; index < keys.size(); index++) {
            String key = keys.get(index);
            if (!(section.get(key) instanceof ConfigObject inner)) {
                return section.containsKey(key) && index == keys.size() - 1 ? Optional.empty() : Optional.of(section);
            }
            if (List.of("peers", "shards", "pekko").contains(key) || key.endsWith("-dispatcher")) {
                return Optional.empty();
            }
            section = inner;
        }
        return Optional.of(section);
    }

    private static String place(Map.Entry<String, ConfigValue> set) {
        return set.getValue().origin().description() + " balsa" + set.getKey().substring("raft".length());
    }

    private static boolean isEmpty(ConfigValue value) {
        return value.unwrapped().equals("") || value.unwrapped().equals(List.of());
    }

    private static boolean isAutomatic(Config all) {
        return !all.hasPath(MODE) || all.getValue(MODE).unwrapped().equals("auto");
    }

    private static Mode mode(Config all) {
        if (!isAutomatic(all)) {
            String name = all.getValue(MODE).unwrapped().toString();
            return Stream.of(Mode.values())
                    .filter(mode -> mode.name().equals(name.toUpperCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(
                            () -> new StartFailure(all.getValue(MODE).origin().description() + " balsa.mode = \"" + name
                                    + "\" must be auto, node, client, development or off"));
        }
        if (all.hasPath(ENDPOINTS) && !isEmpty(all.getValue(ENDPOINTS))) {
            return Mode.CLIENT;
        }
        return IDENTITY.stream().anyMatch(all::hasPath) ? Mode.NODE : Mode.DEVELOPMENT;
    }
}
