package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import io.balsa.model.ByteSize;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The type of a setting: how to read and print its values.
 *
 * @param what completes "must be …"
 * @param get reads the value of a key
 * @param show prints a value as a user would write it
 */
record ValueType<T extends Comparable<T>>(String what, BiFunction<Config, String, T> get, Function<T, String> show) {
    private static final long KIB = 1024;

    /** A larger number without a unit is meant as bytes. */
    private static final long SMALL_SIZE = 64 * KIB;

    static final ValueType<Duration> DURATION =
            new ValueType<>("a duration, for example 100 ms", Config::getDuration, ValueType::showDuration);
    static final ValueType<Long> SIZE =
            new ValueType<>("a size in bytes, for example 1 MiB", Config::getBytes, ByteSize::exact);
    static final ValueType<Long> COUNT = new ValueType<>("a whole number", ValueType::getWhole, String::valueOf);
    static final ValueType<Boolean> SWITCH = new ValueType<>("on or off", Config::getBoolean, on -> on ? "on" : "off");
    static final ValueType<String> TEXT = new ValueType<>("a text", Config::getString, text -> "\"" + text + "\"");

    /** Reads a whole number. The library would silently cut off a fraction. */
    private static Long getWhole(Config config, String key) {
        double number = config.getDouble(key);
        if (number != Math.rint(number)) {
            throw new ConfigException.BadValue(key, "not a whole number");
        }
        return config.getLong(key);
    }

    /**
     * Returns a warning if a number lacks the unit that the default of its setting has.
     *
     * @param usual that default
     */
    static Optional<String> missingUnit(ConfigValue value, ConfigValue usual) {
        String number = String.valueOf(value.unwrapped()).strip();
        String example = String.valueOf(usual.unwrapped());
        if (!number.matches("\\d+(\\.\\d+)?") || Double.parseDouble(number) == 0) {
            return Optional.empty();
        } else if (example.matches("\\d+ (ms|s|m|h|d)")) {
            return Optional.of(
                    "has no unit, so it is " + number + " milliseconds. Write " + number + " s or " + number + " ms");
        }
        return example.matches("\\d+ [KMG]iB") && Double.parseDouble(number) < SMALL_SIZE
                ? Optional.of("has no unit, so it is " + number + " bytes. Add B, KiB or MiB")
                : Optional.empty();
    }

    static String showDuration(Duration duration) {
        long millis = duration.toMillis();
        return millis >= 10_000 && millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
    }
}
