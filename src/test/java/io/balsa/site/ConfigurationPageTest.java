package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.File;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The configuration page has each setting of each module, with its default, its range and its whole comment. */
final class ConfigurationPageTest {
    private static final Config CORE = parse("src/core/resources/reference.conf");
    private static final Config PEKKO = parse("src/pekko/resources/reference.conf");
    private static final Config SPRING = parse("src/spring/resources/io/balsa/spring/starter.conf");
    private static final Map<String, String> RANGES = SettingRanges.of(CORE);

    private static final String HEAD = """
            # Configuration

            *This page is generated from `reference.conf` and the code that reads it. The build fails when it is out of
            date.*

            This page lists every setting with its default, its range, and tuning advice. Most clusters set only a
            few: a node needs `raft.cluster-id`, and either `raft.node-id` with `raft.peers`, or `raft.discovery`.
            [Deploy](deploy.md) shows how to set up a cluster.

            - **Files** are in HOCON. Durations are in `ms`, `s`, `m`, `h` or `d`, and sizes in `B`, `KiB`, `MiB`, `GiB`
              or `TiB`. Write numbers without commas. A node reads its settings when it starts.
            - **Precedence:** for `bin/node.sh` and `bin/client.sh`, an environment variable overrides a system
              property, which overrides the file. A file can also use any variable, as in
              `raft.data-dir = ${?DATA}`. A node in your program reads only its `Config`, unless
              [Spring](spring.md) starts it. [Clients](client.md#addresses-and-settings) read variables too.
            - **Mistakes:** an unknown key under `raft`, a value outside its range, or a node's duration without a
              unit is an error; in code, a number means milliseconds. A setting that has no effect causes a warning.
              A node refuses one outside `raft { }` if it would use the default instead, unless it runs your own state
              machine.
            - **To check a file,** run `bin/node.sh CONF --check`. `--print-config` prints each key and where it is set.

            ## `raft`

            The identity of the node, its cluster, and its main limits.
            """;

    private static final String DISPATCHERS = """

            ## Dispatchers

            The sections `raft.*-dispatcher` are the thread pools of a node, and rarely need tuning. Each is a
            Pekko dispatcher, and accepts any dispatcher setting.
            """;

    private static final String OF_PEKKO = """

            ## Defaults that balsa-pekko changes

            [`balsa-pekko`](pekko.md) changes these settings of your application's actor system.
            """;

    private static final String OF_PERSISTENCE = """

            ## Pekko Persistence

            The plug-ins of [`balsa-persistence`](persistence.md) have only Pekko's usual settings. Their
            [`reference.conf`](../../persistence/resources/reference.conf) explains the defaults that they change.
            """;

    private static final String OF_SPRING = """

            ## Spring Boot

            With [the starter](spring.md), write `balsa` in place of `raft`. Only the starter has these properties.
            """;

    private record Setting(String key, ConfigValue value) {
        boolean isSection() {
            return value instanceof ConfigObject section && !section.isEmpty();
        }

        boolean isOfDispatcher() {
            return key.contains("-dispatcher");
        }

        /** Sections come after the keys of the same level, so that each key is under the heading of its section. */
        Stream<Setting> below() {
            Map<String, ConfigValue> inner = value instanceof ConfigObject section ? section : Map.of();
            return inner.entrySet().stream()
                    .map(entry -> new Setting(key + "." + ConfigUtil.joinPath(entry.getKey()), entry.getValue()))
                    .sorted(Comparator.comparing(Setting::isSection)
                            .thenComparing(setting -> setting.value().origin().lineNumber()))
                    .flatMap(setting -> Stream.concat(Stream.of(setting), setting.below()));
        }
    }

    private final List<Setting> core =
            new Setting("raft", CORE.getValue("raft")).below().toList();

    @Test
    void saysWhatReferenceConfSays() throws IOException {
        String text = HEAD
                + describeAll(core.stream().filter(setting -> !setting.isOfDispatcher()))
                + DISPATCHERS
                + describeKeys(core.stream().filter(Setting::isOfDispatcher))
                + OF_PEKKO
                + describeKeys(new Setting("pekko", PEKKO.getValue("pekko")).below())
                + OF_PERSISTENCE
                + OF_SPRING
                + describeKeys(new Setting("balsa", SPRING.getValue("raft")).below());

        if (!SitePages.read("configuration.md").equals(text)) {
            SitePages.replace("configuration.md", text, "The settings have changed.");
        }
    }

    /** Pekko reads the settings of dispatchers and of the lease. */
    @Test
    void everyNumberHasARange() {
        assertThat(core)
                .filteredOn(setting -> shown(setting.value()).matches("\\d+( \\w+)?"))
                .filteredOn(
                        setting -> !setting.isOfDispatcher() && !setting.key().startsWith("raft.lease."))
                .map(Setting::key)
                .isNotEmpty()
                .isSubsetOf(RANGES.keySet());
    }

    private static String describeKeys(Stream<Setting> settings) {
        return describeAll(settings.filter(setting -> !setting.isSection()));
    }

    private static String describeAll(Stream<Setting> settings) {
        return settings.map(setting -> setting.isSection()
                        ? "\n## `%s`\n\n%s\n".formatted(setting.key(), comment(setting))
                        : "\n### `%s`\n\n%s\n\n%s".formatted(setting.key(), comment(setting), facts(setting)))
                .collect(Collectors.joining());
    }

    private static String facts(Setting setting) {
        String value = shown(setting.value());
        StringBuilder facts = new StringBuilder("- Default: " + (value.equals("null") ? "none" : "`" + value + "`"));
        String range = RANGES.getOrDefault(setting.key(), value.matches("on|off") ? "on or off" : "");
        if (!range.isEmpty()) {
            facts.append("\n- Range: ").append(range.replaceAll("(.*) or (.*)", "`$1` or `$2`"));
        }
        if (hasVariable(setting)) {
            String variable = setting.key().replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
            facts.append("\n- Environment: `").append(variable).append('`');
        }
        return facts + "\n";
    }

    /** Variables are for the scripts, which run neither the extension nor the lease. No variable holds a section. */
    private static boolean hasVariable(Setting setting) {
        return setting.key().matches("raft\\.(?!extension|lease).*") && !(setting.value() instanceof ConfigObject);
    }

    private static String shown(ConfigValue value) {
        return value.valueType() == ConfigValueType.STRING && !value.unwrapped().equals("")
                ? value.unwrapped().toString()
                : value.render(ConfigRenderOptions.concise());
    }

    /** Returns the comment, without a sentence that only names the default. */
    private static String comment(Setting setting) {
        String words = String.join("", setting.value().origin().comments());
        assertThat(words).as("the comment of " + setting.key()).isNotBlank();
        String onlyDefault = " Default (is none|none|empty|" + Pattern.quote(shown(setting.value())) + ")\\.(?= |$)";
        return PlainText.toMarkdown(words.replaceAll(onlyDefault, "")).replace("(configuration.md#", "(#");
    }

    private static Config parse(String file) {
        return ConfigFactory.parseFile(new File(file));
    }
}
