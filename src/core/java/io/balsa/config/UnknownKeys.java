package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.balsa.config.file.ServiceLinks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reports unknown keys under {@code raft}, and environment variables and system properties with a name similar to that
 * of a setting. Suggests the right name.
 */
final class UnknownKeys {
    /** A variable of the command line, which has no key. */
    private static final String ENDPOINTS = "RAFT_ENDPOINTS";

    private final ConfigReader configReader;
    private final Set<String> names;

    private UnknownKeys(ConfigObject known, ConfigReader configReader) {
        this.configReader = configReader;
        this.names = names(known);
    }

    static void report(ConfigReader configReader) {
        ConfigObject known = configReader.known();
        new UnknownKeys(known, configReader)
                .compare("raft", configReader.config().getObject("raft"), known);
    }

    /** Reports environment variables and system properties that are not read, but are similar to one that is. */
    static void report(ConfigReader configReader, Map<String, String> environment) {
        for (String name : new TreeSet<>(System.getProperties().stringPropertyNames())) {
            if (name.startsWith("raft.")) {
                warnOfProperty(configReader, name);
            }
        }
        Set<String> variables = variables(configReader);
        for (String name : new TreeSet<>(environment.keySet())) {
            boolean link = ServiceLinks.isOne(name, environment.get(name));
            if (name.startsWith("RAFT_") && !variables.contains(name) && !link) {
                Spelling.closest(name, variables)
                        .ifPresent(meant -> configReader.add(
                                Optional.empty(),
                                "environment variable " + name + "  is not read. Did you mean " + meant + "?"));
            }
        }
    }

    /**
     * Warns of the variables that seem to be for Balsa's own programs, are not read, and are no error for {@link
     * #report(ConfigReader, Map)}. An application may have such variables for itself.
     */
    static void warnOfVariables(ConfigReader configReader, Map<String, String> environment) {
        Set<String> variables = variables(configReader);
        environment.forEach((name, value) -> {
            if (variables.contains(name) || !mayBeMeant(name) || ServiceLinks.isOne(name, value)) {
                return;
            }
            String own = ConfigReader.variable(name).replaceFirst("^BALSA_", "RAFT_");
            boolean isPrefixed = name.startsWith("RAFT_");
            List<String> meant = variables.stream()
                    .filter(known ->
                            known.equals(own) || (isPrefixed && known.endsWith(name.substring("RAFT".length()))))
                    .toList();
            if (isPrefixed ? Spelling.closest(name, variables).isEmpty() : !meant.isEmpty()) {
                String advice = meant.isEmpty()
                        ? "No setting has this name"
                        : "Did you mean " + String.join(" or ", meant) + "?";
                configReader.warn(new Problem("environment variable " + name, 0, "is not read. " + advice));
            }
        });
    }

    private static boolean mayBeMeant(String variable) {
        return variable.regionMatches(true, 0, "raft", 0, 4) || variable.regionMatches(true, 0, "balsa", 0, 5);
    }

    private static Set<String> variables(ConfigReader configReader) {
        Set<String> variables = new TreeSet<>(Set.of(ENDPOINTS));
        names(configReader.known()).forEach(key -> variables.add(ConfigReader.variable(key)));
        return variables;
    }

    /**
     * Warns of a system property that is not read, but has a name similar to one that is. It is no error, because
     * another library in the JVM may read it.
     */
    private static void warnOfProperty(ConfigReader configReader, String name) {
        Set<String> known = names(ClassPath.unresolvedDefaults().getObject("raft"));
        if (!known.contains(name) && !isInOpenSection(name)) {
            Spelling.closest(name, known)
                    .ifPresent(meant -> configReader.warn(
                            new Problem("the system property " + name, 0, "is not read. Did you mean " + meant + "?")));
        }
    }

    private static boolean isInOpenSection(String name) {
        return name.contains(".") && (isOpen(section(name)) || isInOpenSection(section(name)));
    }

    /** Returns all keys below {@code raft}, including sections. */
    static Set<String> names(ConfigObject known) {
        Set<String> names = new TreeSet<>();
        collect("raft", known, names);
        return names;
    }

    private static void collect(String path, ConfigObject section, Set<String> names) {
        for (Map.Entry<String, ConfigValue> entry : section.entrySet()) {
            String name = child(path, entry.getKey());
            names.add(name);
            if (entry.getValue() instanceof ConfigObject inner) {
                collect(name, inner, names);
            }
        }
    }

    private void compare(String path, ConfigObject given, ConfigObject allowed) {
        for (Map.Entry<String, ConfigValue> entry : given.entrySet()) {
            compare(child(path, entry.getKey()), entry.getValue(), allowed.get(entry.getKey()));
        }
    }

    private void compare(String name, ConfigValue given, ConfigValue allowed) {
        if (allowed == null) {
            String guess =
                    closest(name).map(key -> ". Did you mean " + key + "?").orElse(hint(name));
            configReader.add(Optional.of(place(given)), name + "  unknown key" + guess);
        } else if (allowed instanceof ConfigObject section) {
            compareSection(name, given, section);
        }
    }

    private void compareSection(String name, ConfigValue given, ConfigObject section) {
        if (!(given instanceof ConfigObject object)) {
            String keys = section.isEmpty() ? "" : " with " + String.join(", ", new TreeSet<>(section.keySet()));
            configReader.addProblem(name, name + "  must be a section" + keys);
        } else if (!isOpen(name)) {
            compare(name, object, section);
        }
    }

    /** Returns whether a section may have any key: names of nodes, machines or shards, or settings of Pekko. */
    private static boolean isOpen(String name) {
        return name.equals("raft.peers")
                || name.equals("raft.http.peers")
                || name.equals("raft.machines")
                || name.equals(ShardSettings.SECTION)
                || name.equals("raft.extension.pekko")
                || name.endsWith("-dispatcher");
    }

    /** Returns a hint with all keys of the same section. */
    private String hint(String name) {
        String section = section(name);
        return ". Known here: "
                + names.stream()
                        .filter(key -> section(key).equals(section))
                        .map(UnknownKeys::last)
                        .collect(Collectors.joining(", "));
    }

    private Optional<String> closest(String name) {
        String last = last(name);
        List<String> sameName =
                names.stream().filter(key -> last(key).equals(last)).toList();
        if (sameName.size() == 1) {
            return Optional.of(sameName.get(0));
        }
        return Spelling.closest(name, names);
    }

    private static String last(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static String section(String name) {
        return name.substring(0, name.lastIndexOf('.'));
    }

    private static String child(String path, String key) {
        return path + "." + ConfigUtil.joinPath(key);
    }

    /**
     * Returns the origin of a value. A section that comes from several sources has no line, so this uses its first key.
     */
    private static ConfigOrigin place(ConfigValue value) {
        boolean merged = value.origin().lineNumber() < 1;
        if (merged && value instanceof ConfigObject section && !section.isEmpty()) {
            return place(section.values().iterator().next());
        }
        return value.origin();
    }
}
