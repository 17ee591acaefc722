package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.platform.PekkoInternals.PathPatterns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The entries that Balsa needs in lists and tables of Pekko's settings. */
final class RequiredPekkoEntries {
    static final String FILE = "balsa-pekko.conf";
    private static final String LOGGERS = "pekko.loggers";
    private static final String PEKKOS_LOGGER = "org.apache.pekko.event.Logging$DefaultLogger";
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String LARGE = ARTERY + "large-message-destinations";
    private static final String UNTRUSTED = ARTERY + "untrusted-mode";
    private static final String TRUSTED = ARTERY + "trusted-selection-paths";
    private static final String MAGIC = ARTERY + "advanced.tcp-magic";
    private static final String NODE = "/user/raft";
    private static final String BINDINGS = "pekko.actor.serialization-bindings";
    private static final String JACKSON = "pekko.serialization.jackson.";
    static final String JACKSON_MODULES = JACKSON + "jackson-modules";

    /**
     * Paths at which nodes and clients receive large messages. A more specific pattern of the user may hide Balsa's
     * pattern for them.
     */
    private static final List<String> LARGE_RECEIVERS =
            List.of(NODE + "/bulk", "/user/client/bulk", "/user/client/feed-1", "/user/http/client/bulk");

    /** Jackson's modules for actor references and Optional fields, which many messages have. */
    static final List<String> MODULES = List.of(
            "org.apache.pekko.serialization.jackson.PekkoTypedJacksonModule",
            "com.fasterxml.jackson.datatype.jdk8.Jdk8Module");

    private static final List<String> STRICT =
            List.of("FAIL_ON_NULL_FOR_PRIMITIVES", "FAIL_ON_NULL_CREATOR_PROPERTIES");

    private final ConfigReader configReader;
    private final Config config;
    private final Config balsa;

    private RequiredPekkoEntries(ConfigReader configReader, Config balsa) {
        this.configReader = configReader;
        this.config = configReader.config();
        this.balsa = balsa;
    }

    /**
     * Combines a setting of the user with Balsa's. In a list, Balsa's entries come first; any other value of the user
     * is kept. The user may replace the first bytes of connections, and the loggers. Only loggers that were added to
     * Pekko's, as {@code +=} does, are added to Balsa's instead.
     *
     * @param ours the value in {@code balsa-pekko.conf}
     */
    static ConfigValue merge(String key, ConfigValue ours, Config config) {
        ConfigValue theirs = ConfigReader.find(config, key).orElse(ours);
        if (!(theirs instanceof ConfigList added && ours instanceof ConfigList own) || key.equals(MAGIC)) {
            return theirs;
        }
        List<Object> entries = new ArrayList<>(added.unwrapped());
        if (key.equals(LOGGERS) && !entries.remove(PEKKOS_LOGGER)) {
            return theirs;
        }
        return join(own.unwrapped(), entries, theirs);
    }

    private static ConfigValue join(List<?> ours, List<?> theirs, ConfigValue place) {
        Set<Object> all = new LinkedHashSet<>(ours);
        all.addAll(theirs);
        return ConfigValueFactory.fromIterable(all).withOrigin(place.origin());
    }

    /**
     * Adds the Jackson modules that Balsa's messages need, if the user has set the list. Pekko's default list has them.
     * The user's modules keep their order, which decides between two that read the same type.
     */
    static Config withModules(Config config) {
        return ConfigReader.find(config, JACKSON_MODULES)
                .filter(ConfigList.class::isInstance)
                .filter(modules -> !ConfigReader.isDefault(modules.origin()))
                .map(modules -> {
                    List<Object> theirs = ((ConfigList) modules).unwrapped();
                    List<String> missing = MODULES.stream()
                            .filter(module -> !theirs.contains(module))
                            .toList();
                    return config.withValue(JACKSON_MODULES, join(missing, theirs, modules));
                })
                .orElse(config);
    }

    /**
     * Returns {@code balsa-pekko.conf}, resolved with the settings under {@code raft} in this configuration. The
     * library's {@code resolveWith} would fail on a class path that has the file twice.
     */
    static Config file(Config config) {
        return ConfigFactory.parseResources(ClassPath.loader(), FILE)
                .withFallback(config.withOnlyPath("raft"))
                .resolve()
                .withoutPath("raft");
    }

    /**
     * Records missing entries as problems.
     *
     * @param configReader reader of a configuration with every {@code reference.conf}
     */
    static void check(ConfigReader configReader) {
        RequiredPekkoEntries needs = new RequiredPekkoEntries(configReader, file(configReader.config()));
        if (configReader.usable("raft.serializer")) {
            needs.strictness();
            needs.bindings();
        }
        needs.entries(JACKSON_MODULES, MODULES, "without which messages cannot be read");
        needs.large();
        if (configReader.read(UNTRUSTED, ValueType.SWITCH)) {
            needs.entries(TRUSTED, List.of(NODE), "without which a restarted node is not reached again");
        }
    }

    private void bindings() {
        List<String> missing = balsa.getObject(BINDINGS).keySet().stream()
                .filter(message -> ConfigReader.find(config, BINDINGS + "." + ConfigUtil.joinPath(message))
                        .filter(value -> !"none".equals(value.unwrapped()))
                        .isEmpty())
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            configReader.add(
                    Optional.empty(), BINDINGS + " lacks " + String.join(", ", missing) + ", which no node could send");
        }
    }

    /**
     * Checks that no missing field is read as 0 or false: as term 0, or as a vote that was not granted. A serializer of
     * the user needs features of Jackson for that.
     */
    private void strictness() {
        String serializer = configReader.read("raft.serializer", ValueType.TEXT);
        String key = "pekko.actor.serializers." + serializer;
        String features = JACKSON + serializer + ".deserialization-features.";
        boolean isOurs = ConfigReader.find(config, key)
                .filter(name -> name.unwrapped().equals(balsa.getString(key)))
                .isPresent();
        if (!isOurs && !STRICT.stream().allMatch(feature -> PekkoSettings.isSwitchedOn(config, features + feature))) {
            configReader.addProblem(
                    key,
                    key + " must be " + balsa.getString(key)
                            + ": otherwise a missing number in a message is read as 0");
        }
    }

    private void entries(String key, List<String> needed, String why) {
        List<String> there = texts(key);
        String missing = String.join(
                ", ", needed.stream().filter(entry -> !there.contains(entry)).toList());
        if (!missing.isEmpty() && configReader.usable(key)) {
            configReader.addProblem(key, key + " lacks " + missing + ", " + why);
        }
    }

    private void large() {
        PathPatterns patterns = new PathPatterns();
        try {
            for (String pattern : texts(LARGE)) {
                patterns.add(steps(pattern));
            }
        } catch (IllegalArgumentException malformed) {
            configReader.reject(LARGE, "has a pattern that Pekko refuses: " + malformed.getMessage());
        }
        for (String receiver : LARGE_RECEIVERS) {
            if (!patterns.covers(steps(receiver)) && configReader.usable(LARGE)) {
                configReader.addProblem(
                        LARGE,
                        LARGE + " does not cover " + receiver + ", where large messages would be lost."
                                + " Add it: of two patterns the more exact one hides the other");
            }
        }
    }

    /** Splits a path like Pekko, which ignores the text before the first slash. */
    private static String[] steps(String path) {
        String[] steps = path.split("/", 0);
        return Arrays.copyOfRange(steps, Math.min(1, steps.length), steps.length);
    }

    private List<String> texts(String key) {
        try {
            return config.getStringList(key);
        } catch (ConfigException wrong) {
            configReader.reject(key, "must be a list of texts");
            return List.of();
        }
    }
}
