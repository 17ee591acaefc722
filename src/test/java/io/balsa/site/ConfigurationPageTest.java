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
import org.junit.jupiter.api.Test;

/** The configuration page has the keys of {@code reference.conf} with their comments, except the dispatchers. */
final class ConfigurationPageTest {
    private static final File REFERENCE = new File("src/core/resources/reference.conf");

    private static final String HEAD = """
            # Configuration

            *This page is generated from [reference.conf](../../core/resources/reference.conf). The build fails when
            it is out of date.*

            A node reads its own file (`bin/node.sh CONF`, see the [quickstart](quickstart.md)), and uses the defaults
            on this page for settings that are not there. For `bin/node.sh` and `bin/client.sh` an environment
            variable has priority over the file. Its name is the key in capitals with underscores: `RAFT_NODE_ID` for
            `raft.node-id`.

            Durations: `ms`, `s`, `m`, `h`, `d`. Sizes: `B`, `KiB`, `MiB`, `GiB`. An unknown key under `raft` is an
            error, and so is a value out of its range. `bin/node.sh CONF --check` names all errors at once, and
            `--print-config` prints each key and where it is set.

            """;

    private static final String DISPATCHERS = """
            ## Dispatchers

            The sections `raft.*-dispatcher` are dispatchers of Pekko, and rarely need a change.
            [reference.conf](../../core/resources/reference.conf) explains them.
            """;

    @Test
    void saysWhatReferenceConfSays() throws IOException {
        StringBuilder page = new StringBuilder(HEAD.stripIndent());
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
                page.append("## `").append(key).append("`\n\n").append(words(inner));
                section(page, key, inner);
            } else {
                page.append("**`")
                        .append(key)
                        .append("`** = `")
                        .append(value(entry.getValue()))
                        .append("`  \n");
                page.append(words(entry.getValue()));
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

    private static String words(ConfigValue value) {
        String words = value.origin().comments().stream().map(String::strip).collect(Collectors.joining("\n"));
        return words.isEmpty() ? "" : words + "\n\n";
    }
}
