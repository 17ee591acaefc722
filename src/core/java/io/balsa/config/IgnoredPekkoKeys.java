package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds settings of Pekko in a node's file that have no effect: misspelled ones, and those that the node replaces. */
final class IgnoredPekkoKeys {
    private static final List<String> REPLACED =
            List.of("pekko.remote.artery.canonical.hostname", "pekko.remote.artery.canonical.port");

    /** Some sections take any name, so a short or numbered one that resembles another is no slip. */
    private static final Pattern LONG_WORD = Pattern.compile("[a-z]{7,}");

    private final List<Problem> found = new ArrayList<>();

    private IgnoredPekkoKeys() {}

    /** @param used the configuration with which the node starts its actor system */
    static List<Problem> in(ConfigReader configReader, Config used) {
        IgnoredPekkoKeys keys = new IgnoredPekkoKeys();
        Config typed = configReader.config();
        keys.findSlips("pekko", typed.getObject("pekko"), ClassPath.defaults().getObject("pekko"));
        REPLACED.forEach(key -> ConfigReader.find(typed, key)
                .filter(value -> !ConfigReader.isDefault(value.origin()))
                .filter(value -> !String.valueOf(value.unwrapped()).equals(used.getString(key)))
                .ifPresent(value -> keys.add(
                        value,
                        key + "  has no effect on a node, which uses " + used.getString(key) + " from its own address."
                                + " To listen at another one, set pekko.remote.artery.bind")));
        return keys.found.stream().sorted().toList();
    }

    private void findSlips(String path, ConfigObject section, ConfigObject known) {
        section.forEach((name, value) -> {
            if (value instanceof ConfigObject inner && known.get(name) instanceof ConfigObject defaults) {
                findSlips(path + "." + name, inner, defaults);
            } else if (!known.containsKey(name) && value.origin().filename() != null) {
                meant(name, known)
                        .ifPresent(other -> add(
                                value, path + "." + name + "  is no setting of Pekko. Did you mean " + other + "?"));
            }
        });
    }

    private static Optional<String> meant(String name, ConfigObject known) {
        String letters = Spelling.letters(name);
        return known.keySet().stream()
                .sorted()
                .filter(other -> LONG_WORD.matcher(letters).matches()
                        ? Spelling.isSlip(letters, Spelling.letters(other))
                        : letters.equals(Spelling.letters(other)))
                .findFirst();
    }

    private void add(ConfigValue value, String text) {
        found.add(Problem.at(value.origin(), text));
    }
}
