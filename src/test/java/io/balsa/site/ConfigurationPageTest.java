package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The configuration page has each key of {@code reference.conf}, except the dispatchers, with its default and the first
 * sentence of its comment.
 */
final class ConfigurationPageTest {
    private static final File REFERENCE = new File("src/core/resources/reference.conf");

    private static final String HEAD = """
            # Configuration

            *This page is generated. The build fails when it is out of date.*

            These are all settings with their defaults. **[reference.conf](../../core/resources/reference.conf) has the
            range of each, and when to change it**; `unzip -p lib/balsa-core-*.jar reference.conf` prints it. A node
            needs `raft.cluster-id`, and either `raft.node-id` with `raft.peers`, or `raft.discovery`. With a small
            heap, the defaults of buffers shrink. For lease reads, `raft.election-timeout.min` and
            `raft.read.clock-drift-percent` must be the same on all nodes.

            For `bin/node.sh` and `bin/client.sh` an environment variable has priority over the file, such as
            `RAFT_NODE_ID` for `raft.node-id`. Durations are in `ms`, `s`, `m`, `h` or `d`, and sizes in `B`, `KiB`,
            `MiB` or `GiB`. An unknown key under `raft` is an error. A setting without effect, such as one outside
            `raft { }`, gets a warning; a node without your own machine refuses a file
            where it was to turn on tokens or TLS.
            `bin/node.sh CONF --check` names the errors, and `--print-config` prints each key and where it is set.

            """;

    private static final String DISPATCHERS = """

            ## Dispatchers

            The sections `raft.*-dispatcher` are dispatchers of Pekko, and rarely need a change.
            """;

    @Test
    void saysWhatReferenceConfSays() throws IOException {
        StringBuilder page = new StringBuilder(HEAD);
        ConfigObject raft = ConfigFactory.parseFile(REFERENCE).getObject("raft");
        section(page, "raft", raft);
        String text = page + DISPATCHERS;

        assertThat(SitePages.read("configuration.md"))
                .as(SitePages.writeExpected("configuration.md", text))
                .isEqualTo(text);
    }

    private static void section(StringBuilder page, String path, ConfigObject section) {
        List<Map.Entry<String, ConfigValue>> entries = new ArrayList<>(section.entrySet());
        entries.removeIf(entry -> entry.getKey().endsWith("-dispatcher"));
        entries.sort(Comparator.comparing((Map.Entry<String, ConfigValue> entry) -> isSection(entry.getValue()))
                .thenComparing(entry -> entry.getValue().origin().lineNumber()));
        for (Map.Entry<String, ConfigValue> entry : entries) {
            String key = path + "." + entry.getKey();
            if (entry.getValue() instanceof ConfigObject inner && isSection(inner)) {
                page.append("\n## `%s`\n\n%s\n\n".formatted(key, summary(inner)));
                section(page, key, inner);
            } else {
                page.append("- `%s = %s`: %s\n".formatted(key, value(entry.getValue()), summary(entry.getValue())));
            }
        }
    }

    /** Sections come after the keys of the same level, so that each key is under its own heading. */
    private static boolean isSection(ConfigValue value) {
        return value instanceof ConfigObject section && !section.isEmpty();
    }

    private static String value(ConfigValue value) {
        return value.valueType() == ConfigValueType.STRING
                        && !value.unwrapped().toString().isEmpty()
                ? value.unwrapped().toString()
                : value.render(ConfigRenderOptions.concise());
    }

    /** Returns the first sentence of the comment that does not just name the default. */
    private static String summary(ConfigValue value) {
        String words = value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
        return Stream.of(words.split("(?<=\\.) "))
                .filter(sentence -> !sentence.startsWith("Default "))
                .findFirst()
                .orElseThrow();
    }
}
