package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.Alarm;
import io.balsa.show.diagnosis.Finding.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The monitoring page has one table of all findings, alarms and alerts, with the comments of their sources. */
final class MonitoringPageTest {
    private static final String PAGE = "monitoring.md";
    private static final Path KINDS = Path.of("src/server/java/io/balsa/show/diagnosis/Finding.java");
    private static final Path RULES = Path.of("conf/monitoring/alerts.yml");
    private static final String HEAD = "| finding | alert | what it means, and what to do |\n| --- | --- | --- |\n";

    /**
     * A rule for Prometheus.
     *
     * @param finding the name of the row that explains it; empty if it has its own row
     * @param advice the text of its own row
     */
    private record Alert(String name, String finding, String advice) {
        static Alert of(String rule) {
            return new Alert(
                    rule.lines().findFirst().orElseThrow(),
                    joined("(?:alarm=\"|# finding: )([a-z-]+)", rule),
                    joined("# manual: (.*)", rule));
        }
    }

    @Test
    void saysWhatTheSourcesSay() throws IOException {
        List<Alert> alerts = alerts();
        String source = Files.readString(KINDS);
        String rows = Stream.concat(
                        Stream.of(Kind.values()).map(kind -> rowOf(kind, source, alerts)),
                        alerts.stream()
                                .filter(alert -> alert.finding().isEmpty())
                                .map(alert -> row("", List.of(alert), alert.advice())))
                .collect(Collectors.joining());
        String page = SitePages.read(PAGE);
        String[] around = page.split(Pattern.quote(HEAD) + "(?:\\|.*\n)*+", -1);
        assertThat(around).as("the text before and after the table").hasSize(2);

        String text = around[0] + HEAD + rows + around[1];
        if (!page.equals(text)) {
            SitePages.replace(PAGE, text, "The findings or the alerts have changed.");
        }
    }

    /** A misspelled finding would leave an alert out of the table. */
    @Test
    void everyAlertNamesAFindingOrHasItsOwnText() throws IOException {
        List<String> kinds = Stream.of(Kind.values()).map(Kind::toString).toList();

        assertThat(alerts())
                .isNotEmpty()
                .allMatch(alert -> alert.advice().isEmpty()
                        ? kinds.contains(alert.finding())
                        : alert.finding().isEmpty());
    }

    private static List<Alert> alerts() throws IOException {
        return Stream.of(Files.readString(RULES).split("- alert: "))
                .skip(1)
                .map(Alert::of)
                .toList();
    }

    private static String rowOf(Kind kind, String source, List<Alert> alerts) {
        String name = kind.toString();
        String comment = joined("((?: +// .*\n)+) +" + kind.name() + "\\(", source);
        assertThat(comment).as("the // comment of " + kind.name()).isNotBlank();
        return row(
                Alarm.NAMES.contains(name) ? "**`" + name + "`**" : "`" + name + "`",
                alerts.stream().filter(alert -> alert.finding().equals(name)).toList(),
                joined("// (.*)", comment));
    }

    private static String row(String finding, List<Alert> alerts, String advice) {
        String names = alerts.stream().map(alert -> "`" + alert.name() + "`").collect(Collectors.joining(", "));
        return "| %s | %s | %s |\n".formatted(finding, names, advice.replace("(" + PAGE + "#", "(#"));
    }

    /** Returns the first group of all matches, with spaces between them. */
    private static String joined(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }
}
