package io.balsa.launcher;

import com.typesafe.config.ConfigUtil;
import io.balsa.config.ShardSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/**
 * A set of shards as {@code --shards} declares it.
 *
 * @param machine the name of a class; empty for the key-value store, unless a system property names one
 */
record DevelopmentSet(int count, Optional<String> machine) {
    /** Reads {@code COUNT} or {@code COUNT:CLASS}. The check of the settings judges both values. */
    static DevelopmentSet parse(String text) {
        String[] parts = text.split(":", 2);
        Optional<String> machine = parts.length == 2 ? Optional.of(parts[1]) : Optional.empty();
        if (!parts[0].matches("[+-]?[0-9]{1,9}")
                || machine.filter(String::isBlank).isPresent()) {
            throw new TypeConversionException(
                    "'" + text + "' is not COUNT or COUNT:CLASS; write accounts=12 or lots=6:auction.House");
        }
        return new DevelopmentSet(Integer.parseInt(parts[0]), machine);
    }

    /** Returns the settings that declare this set under a name. */
    Map<String, Object> settings(String name) {
        String section = ShardSettings.SECTION + "." + ConfigUtil.joinPath(name) + ".";
        Map<String, Object> settings = new HashMap<>(Map.of(section + "count", count));
        machine.ifPresent(type -> settings.put(section + ShardSettings.MACHINE, type));
        return settings;
    }
}
