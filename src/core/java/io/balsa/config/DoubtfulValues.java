package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.balsa.config.file.UnexpandedPath;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Warns of valid settings that probably do not do what was meant: a number without a unit, or a value that another
 * setting turns off. A node refuses a number without a unit.
 */
final class DoubtfulValues {
    private final ConfigReader configReader;

    /** The values below {@code raft} that a person has typed, by their keys. */
    private final SortedMap<String, ConfigValue> typed = new TreeMap<>();

    private DoubtfulValues(ConfigReader configReader) {
        this.configReader = configReader;
        collect("raft", configReader.config().getValue("raft"));
    }

    /** Checks each value of a client on its own. */
    static void check(ConfigReader configReader) {
        DoubtfulValues values = new DoubtfulValues(configReader);
        values.checkEach(values::warn);
    }

    /** Checks each value of a node on its own. Milliseconds in place of seconds would end sessions and leases. */
    static DoubtfulValues ofNode(ConfigReader configReader) {
        DoubtfulValues values = new DoubtfulValues(configReader);
        values.checkEach((key, why) -> configReader.addProblem(key, key + "  " + why));
        return values;
    }

    private void checkEach(BiConsumer<String, String> withoutUnit) {
        typed.forEach((key, value) -> missingUnit(key, value).ifPresent(why -> withoutUnit.accept(key, why)));
    }

    /** Checks the settings of a node inside another program, which by default serves no HTTP. */
    static void checkEmbedded(ConfigReader configReader) {
        if (Stream.of("raft.http.embedded", "raft.http.enabled")
                .allMatch(key -> configReader.origin(key).isEmpty())) {
            new DoubtfulValues(configReader).warnOfSection("raft.http.", "raft.http.embedded is not on");
        }
    }

    /** Checks a node whose only state that can be on disk is the key-value store. */
    static void checkBuiltInStore(ConfigReader configReader) {
        if (ConfigReader.find(configReader.config(), "raft.store.key-values")
                .filter(place -> text(place).equals("heap"))
                .isPresent()) {
            new DoubtfulValues(configReader)
                    .warnOfSection("raft.store.quota", "raft.store.key-values is heap, for which raft.quota counts");
        }
    }

    /** Checks the settings that only a node reads. */
    void checkNode(Settings settings, HttpSettings http) {
        if (!http.enabled()) {
            warnOfSection("raft.http.", "raft.http.enabled is off");
        }
        boolean asksOverHttps = HttpClientSettings.addresses(configReader.config()).stream()
                .anyMatch(address -> address.toLowerCase(Locale.ROOT).startsWith("https:"));
        if (!PekkoSettings.isTls(configReader.config()) && !http.access().tls() && !asksOverHttps) {
            warnOfSection(
                    "raft.tls.",
                    "raft.tls.enabled and raft.http.tls are off, and raft.tls.secret-file is not set:"
                            + " nothing is encrypted");
        }
        if (settings.tracing().file().isEmpty()) {
            warnOfSection("raft.trace.", "raft.trace.file is not set");
        }
        String trace = "raft.trace.file";
        Optional.ofNullable(typed.get(trace))
                .flatMap(value -> UnexpandedPath.leftover(text(value)))
                .ifPresent(why -> warn(trace, why));
    }

    private void collect(String key, ConfigValue value) {
        if (value instanceof ConfigObject section) {
            section.forEach((name, inner) -> collect(key + "." + ConfigUtil.joinPath(name), inner));
        } else if (isTyped(value.origin())) {
            typed.put(key, value);
        }
    }

    /** Programs give a {@code Duration} as a number, so their values are left out. */
    private static boolean isTyped(ConfigOrigin origin) {
        return !ConfigReader.isDefault(origin)
                && (origin.filename() != null
                        || origin.resource() != null
                        || origin.description().startsWith("environment variable")
                        || origin.description().startsWith("system properties"));
    }

    private Optional<String> missingUnit(String key, ConfigValue value) {
        return ConfigReader.find(configReader.known().atKey("raft"), key)
                .filter(usual -> configReader.usable(key))
                .flatMap(usual -> ValueType.missingUnit(value, usual));
    }

    private void warnOfSection(String section, String reason) {
        typed.keySet().stream()
                .filter(key -> key.startsWith(section)
                        && !key.endsWith(".enabled")
                        && !text(typed.get(key)).isEmpty())
                .findFirst()
                .ifPresent(key -> warn(key, "has no effect, because " + reason));
    }

    /** The text does not show the value, which may be a secret. */
    private void warn(String key, String why) {
        configReader.warn(Problem.at(typed.get(key).origin(), key + "  " + why));
    }

    private static String text(ConfigValue value) {
        return String.valueOf(value.unwrapped());
    }
}
