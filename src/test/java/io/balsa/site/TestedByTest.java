package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The list in {@code tested-by.md} names a test for every guarantee and decision of the manual, and for no other. */
final class TestedByTest {
    static final Path LIST = Path.of("src/test/tested-by.md");

    /** The first cell of a row whose second cell begins with a test. */
    private static final String TESTED = "^\\| ([^|]+) \\| `\\w+(?:Test|IT)\\b";

    @Test
    void everyGuaranteeHasATest() throws IOException {
        String page = SitePages.read("guarantees.md").replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1");
        List<String> guarantees = new ArrayList<>(all("^\\d+\\. \\*\\*(.+?)\\.\\*\\*", section(page, "What holds")));
        guarantees.addAll(all("^\\|[^|]*\\| ([^|]+\\.) \\|$", section(page, "Coordination")));

        assertThat(all(TESTED, section(Files.readString(LIST), "Guarantees")))
                .containsExactlyInAnyOrderElementsOf(guarantees);
    }

    @Test
    void everyDecisionHasItsOwnNumberAndATest() throws IOException {
        List<String> listed = all(TESTED, section(Files.readString(LIST), "Decisions"));

        assertThat(decisions()).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(listed);
    }

    @Test
    void everyDecisionThatTheCodeCitesExists() throws IOException {
        assertThat(decisions()).containsAll(all("\\bdecisions? (\\d+)", Sources.text(".java")));
    }

    @Test
    void everyPlantedBugExists() throws IOException {
        List<String> planted = all("^== (\\S+)$", Files.readString(Path.of("src/test/mutants/mutants.txt")));

        assertThat(all("`([a-z0-9-]+)`", section(Files.readString(LIST), "Decisions")))
                .isSubsetOf(planted);
    }

    private static List<String> decisions() throws IOException {
        return all("^### (\\d+)\\. ", SitePages.read("decisions.md"));
    }

    private static String section(String page, String heading) {
        return all("(?s)^## " + heading + "$(.*?)(?=^## |\\z)", page).get(0);
    }

    /** Returns the first group of each match, and fails if there is none. */
    private static List<String> all(String pattern, String text) {
        List<String> found = Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(found).as("the matches of %s", pattern).isNotEmpty();
        return found;
    }
}
