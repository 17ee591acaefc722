package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The settings {@code raft.shards}, {@code raft.zone} and {@code raft.development}.
 * @param sets in the order of their names
 * @param zone empty for none */
@InternalApi
public record ShardSettings(List<ShardSet> sets, String zone, boolean isDevelopment) {
    public static final String SECTION = "raft.shards";
    public static final String MACHINE = "state-machine";

    private static final List<String> KEYS = List.of("count", "replicas", MACHINE);
    private static final int USUAL_REPLICAS = 3;

    public static ShardSettings of(NodeConfig node) {
        return read(
                new ConfigReader(node.actorSystemConfig(), node.actorSystemConfig(), "configuration"),
                node.settings().group());
    }

    /** Returns the groups of all sets. */
    public List<String> groups() {
        return sets.stream().flatMap(set -> set.groups().stream()).toList();
    }

    static ShardSettings read(ConfigReader reader, String mainGroup) {
        List<ShardSet> sets = new ArrayList<>();
        if (ConfigReader.find(reader.config(), SECTION).orElse(null) instanceof ConfigObject section) {
            new TreeMap<>(section)
                    .forEach((name, value) -> set(reader, name, value).ifPresent(sets::add));
        }
        ShardSettings settings = new ShardSettings(
                List.copyOf(sets),
                reader.read("raft.zone", ValueType.TEXT),
                reader.read("raft.development", ValueType.SWITCH));
        if (!settings.zone.isEmpty() && !NodeId.isOne(settings.zone)) {
            reader.reject("raft.zone", "must be up to 64 letters, digits, dots, dashes or underscores");
        }
        if (settings.groups().size() > ShardSet.MAX_SHARDS) {
            reader.addProblem(
                    SECTION,
                    SECTION + " has " + settings.groups().size() + " shards: declare at most " + ShardSet.MAX_SHARDS
                            + " in all");
        } else if (settings.groups().stream().anyMatch(mainGroup::equalsIgnoreCase)) {
            reader.addProblem(SECTION, "raft.group and a shard are both called " + mainGroup + ": rename the set");
        }
        return settings;
    }

    private static Optional<ShardSet> set(ConfigReader reader, String name, ConfigValue value) {
        String key = SECTION + "." + ConfigUtil.joinPath(name);
        if (!(value instanceof ConfigObject section) || !section.containsKey("count")) {
            reader.addProblem(key, key + " must be a section with a count, as in raft.shards.accounts { count = 12 }");
            return Optional.empty();
        }
        section.keySet().stream()
                .filter(given -> !KEYS.contains(given))
                .map(given -> key + "." + ConfigUtil.joinPath(given))
                .forEach(unknown ->
                        reader.addProblem(unknown, unknown + " unknown key. Known here: " + String.join(", ", KEYS)));
        try {
            return Optional.of(new ShardSet(
                    name,
                    number(section, "count"),
                    section.containsKey("replicas") ? number(section, "replicas") : USUAL_REPLICAS));
        } catch (IllegalArgumentException invalid) {
            reader.addProblem(key, key + ": " + invalid.getMessage());
            return Optional.empty();
        }
    }

    /** Variables and Spring's properties give numbers as text. */
    private static int number(ConfigObject section, String key) {
        String text = String.valueOf(section.get(key).unwrapped());
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(key + " = " + text + " must be a whole number");
        }
        return Integer.parseInt(text);
    }
}
