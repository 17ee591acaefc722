package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.balsa.site.ApiList;
import io.balsa.site.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The two files of defaults have all keys, explain each, and have no unused key. */
final class ReferenceConfTest {
    private static final Path SETTINGS = Path.of("src/core/java/io/balsa/config/Settings.java");
    private static final Pattern KEY = Pattern.compile("\\{@code (raft\\.[a-z.-]+)}");

    @Test
    void settingsAreKept() throws IOException {
        Set<String> settings = reference().entrySet().stream()
                .filter(entry -> !(entry.getValue() instanceof ConfigObject) || isEmpty(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());

        ApiList.compare("settings.txt", settings);
    }

    @Test
    void everySettingIsThere() throws IOException {
        Map<String, ConfigValue> keys = reference();
        Matcher settings = KEY.matcher(Files.readString(SETTINGS));

        assertThat(settings.results().map(found -> found.group(1)))
                .hasSizeGreaterThan(20)
                .allSatisfy(key -> assertThat(keys).containsKey(key));
    }

    /** Pekko reads the keys of dispatchers and of the lease. The file balsa-pekko.conf refers to other keys. */
    @Test
    void everyKeyIsRead() throws IOException {
        String readers = readers();
        List<String> toBeRead = reference().entrySet().stream()
                .filter(entry -> isRead(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();

        assertThat(toBeRead)
                .hasSizeGreaterThan(20)
                .allMatch(key -> readers.contains("\"" + key + "\"") || readers.contains("${" + key + "}"));
    }

    private static boolean isRead(String key, ConfigValue value) {
        boolean isSection = value instanceof ConfigObject && !isEmpty(value);
        boolean ofPekkosLease = key.startsWith("raft.lease.")
                && ConfigFactory.defaultReference().hasPath(key.replace("raft.", "pekko.coordination."));
        return isSection ? key.endsWith("-dispatcher") : !key.contains("-dispatcher.") && !ofPekkosLease;
    }

    private static String readers() {
        return Sources.text(".java") + Sources.text("balsa-pekko.conf");
    }

    @Test
    void everyKeyIsExplained() {
        assertThat(reference()).allSatisfy((key, value) -> {
            if (value.valueType() != ConfigValueType.OBJECT || isEmpty(value)) {
                assertThat(value.origin().comments()).as(key).isNotEmpty();
            }
        });
    }

    @Test
    void everyDefaultIsSaidInWords() {
        assertThat(reference()).allSatisfy((key, value) -> {
            if (value.valueType() == ConfigValueType.STRING && !key.endsWith("type") && !key.endsWith("executor")) {
                String words = String.join(" ", value.origin().comments());
                assertThat(words).as(key).contains("Default " + value.unwrapped());
            }
        });
    }

    @Test
    void everyOverriddenSettingOfPekkoExists() {
        Config pekko = ConfigFactory.defaultReference();
        Config wishes = ConfigFactory.parseResources("balsa-pekko.conf").resolveWith(pekko);

        assertThat(wishes.entrySet())
                .hasSizeGreaterThan(20)
                .filteredOn(request -> !request.getKey().contains("serialization"))
                .allSatisfy(request -> assertThat(pekko.hasPathOrNull(request.getKey()))
                        .as(request.getKey())
                        .isTrue());
    }

    private static boolean isEmpty(ConfigValue value) {
        return value instanceof ConfigObject section && section.isEmpty();
    }

    private static Map<String, ConfigValue> reference() {
        Map<String, ConfigValue> keys = new TreeMap<>();
        collect("raft", ConfigFactory.defaultReference().getObject("raft"), keys);
        return keys;
    }

    private static void collect(String path, ConfigObject section, Map<String, ConfigValue> keys) {
        section.forEach((name, value) -> {
            keys.put(path + "." + name, value);
            if (value instanceof ConfigObject inner) {
                collect(path + "." + name, inner, keys);
            }
        });
    }
}
