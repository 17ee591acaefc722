package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The troubleshooting page lists messages that the program really has. */
final class TroubleshootingPageTest {
    private static final Pattern HEADING = Pattern.compile("### `([^`]+)`");

    @Test
    void everyMessageIsInTheSources() throws IOException {
        String program = Sources.text(".java").replaceAll("\"\\s*\\+ \"", "");
        List<String> messages = HEADING.matcher(SitePages.read("troubleshooting.md"))
                .results()
                .map(found -> found.group(1))
                .toList();

        assertThat(messages)
                .hasSizeGreaterThan(20)
                .allSatisfy(message -> assertThat(program).contains(message));
    }
}
