package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The README repeats figures of the page on performance, which is their source. */
final class ReadmeFiguresTest {
    private static final Pattern NUMBER = Pattern.compile("\\d+([.,]\\d+)*");

    /** Begins a paragraph or a row. A row whose first two cells are empty continues the one before. */
    private static final Pattern NEXT_FIGURE = Pattern.compile("\n\n|\n(?=\\|)(?!\\| \\| \\|)");

    private static List<String> numbersIn(String text) {
        return NUMBER.matcher(text).results().map(MatchResult::group).toList();
    }

    @Test
    void eachRowHasTheNumbersOfOneMeasurement() throws IOException {
        String readme = SitePages.read("../../../README.md");
        List<String> rows = readme.substring(readme.indexOf("## Figures"), readme.indexOf("## Manual"))
                .lines()
                .filter(line -> line.startsWith("|"))
                .skip(2)
                .toList();
        List<List<String>> measurements = Stream.of(NEXT_FIGURE.split(SitePages.read("performance.md"), -1))
                .map(ReadmeFiguresTest::numbersIn)
                .toList();

        assertThat(rows).isNotEmpty();
        for (String row : rows) {
            List<String> results = numbersIn(row.substring(row.indexOf('|', 1)));
            assertThat(results).as(row).hasSizeGreaterThan(1);
            assertThat(measurements).as(row).anyMatch(numbers -> numbers.containsAll(results));
        }
    }
}
