package io.balsa.site;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Learns the ranges of settings from the code that reads them: it names the range when it refuses a value. */
final class SettingRanges {
    /** No switch, and more than any count, size in bytes or time in milliseconds may be. */
    private static final String TOO_MUCH = "2000000000000";

    private static final Pattern REFUSAL = Pattern.compile("(raft\\.\\S+) .* must be (from .* to .*|\\S+ or \\S+)");

    private record Unit(String smaller, long factor, String name) {}

    private static final List<Unit> UNITS = List.of(
            new Unit("ms", 1000, "s"),
            new Unit("s", 3600, "h"),
            new Unit("h", 24, "d"),
            new Unit("MiB", 1024, "GiB"),
            new Unit("GiB", 1024, "TiB"));

    private SettingRanges() {}

    /** Returns a text such as "from 1 ms to 1 h" or "heap or disk" for each of these settings that has a range. */
    static Map<String, String> of(Config defaults) {
        Map<String, String> wrong = new HashMap<>();
        defaults.entrySet().stream()
                .filter(setting -> !setting.getValue().unwrapped().equals(""))
                .forEach(setting -> wrong.put(setting.getKey(), TOO_MUCH));
        return catchThrowableOfType(BadConfigException.class, () -> NodeConfig.of(ConfigFactory.parseMap(wrong)))
                .problems()
                .stream()
                .map(problem -> REFUSAL.matcher(problem.text()))
                .filter(Matcher::matches)
                .collect(Collectors.toMap(refusal -> refusal.group(1), refusal -> inLargestUnits(refusal.group(2))));
    }

    private static String inLargestUnits(String range) {
        String text = range;
        for (Unit unit : UNITS) {
            text = Pattern.compile("([1-9]\\d*) " + unit.smaller())
                    .matcher(text)
                    .replaceAll(bound -> {
                        long number = Long.parseLong(bound.group(1));
                        return number % unit.factor() == 0 ? number / unit.factor() + " " + unit.name() : bound.group();
                    });
        }
        return text.replaceAll("(?<=\\d)(?=(\\d{3})+\\b)", ",");
    }
}
