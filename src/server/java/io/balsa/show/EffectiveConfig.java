package io.balsa.show;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.balsa.InternalApi;
import io.balsa.config.ClassPath;
import io.balsa.config.Problem;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the effective configuration, each key with the place where it is set. Leaves out Pekko's own defaults and
 * masks secrets.
 */
@InternalApi
public final class EffectiveConfig {
    private static final List<String> SECRET = List.of("password", "secret", "token");

    /** Endings of keys that name the file of a secret or its reload interval, which are no secrets themselves. */
    private static final List<String> HARMLESS = List.of("-file", "-interval");

    private EffectiveConfig() {}

    /** Returns one key per line, as HOCON that can be read back. */
    public static String lines(Config config) {
        return entries(config)
                .map(entry -> "%-56s # %s".formatted(entry.getKey() + " = " + rendered(entry), place(entry)))
                .collect(Collectors.joining("\n"));
    }

    /** Returns a JSON object with the key, the value in HOCON and the place of each setting. */
    public static Map<String, ?> json(Config config) {
        record Setting(String key, String value, String place) {}
        Stream<Setting> settings =
                entries(config).map(entry -> new Setting(entry.getKey(), rendered(entry), place(entry)));
        return Map.of("settings", settings.toList());
    }

    private static Stream<Map.Entry<String, ConfigValue>> entries(Config config) {
        Config defaults = ClassPath.defaults();
        return config.entrySet().stream()
                .filter(entry -> isOfInterest(entry, defaults))
                .sorted(Map.Entry.comparingByKey());
    }

    private static boolean isOfInterest(Map.Entry<String, ConfigValue> entry, Config defaults) {
        String key = entry.getKey();
        boolean changed = !defaults.hasPath(key) || !defaults.getValue(key).equals(entry.getValue());
        return key.startsWith("raft.") || (key.startsWith("pekko.") && changed);
    }

    private static String rendered(Map.Entry<String, ConfigValue> entry) {
        String key = entry.getKey().toLowerCase(Locale.ROOT);
        boolean secret =
                SECRET.stream().anyMatch(key::contains) && HARMLESS.stream().noneMatch(key::endsWith);
        return secret ? "\"***\"" : entry.getValue().render(ConfigRenderOptions.concise());
    }

    private static String place(Map.Entry<String, ConfigValue> entry) {
        ConfigOrigin origin = entry.getValue().origin();
        String source = origin.description();
        if (source.startsWith("reference.conf")) {
            return "default";
        }
        return source.startsWith("balsa-pekko.conf")
                ? "balsa-pekko.conf"
                : Problem.at(origin, "").place();
    }
}
