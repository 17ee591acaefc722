package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tour shows the real code, and stays short. Each excerpt is from the Java file that was linked last before it. */
final class TourPageTest {
    private static final Path PAGE = Path.of("src/site/markdown/tour.md");
    private static final int MAX_WORDS = 2_500;
    private static final Pattern LINK_OR_CODE =
            Pattern.compile("]\\(([^)]+\\.java)\\)|```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern OMISSION = Pattern.compile("(?m)^ *// …\n");

    private record Excerpt(Path source, String code) {
        @Override
        public String toString() {
            return source.getFileName() + ": " + code.lines().findFirst().orElse("");
        }
    }

    static List<Excerpt> excerpts() throws IOException {
        List<Excerpt> excerpts = new ArrayList<>();
        String link = "";
        for (MatchResult part :
                LINK_OR_CODE.matcher(Files.readString(PAGE)).results().toList()) {
            if (part.group(1) != null) {
                link = part.group(1);
            } else {
                excerpts.add(new Excerpt(PAGE.resolveSibling(link).normalize(), part.group(2)));
            }
        }
        return excerpts;
    }

    @ParameterizedTest
    @MethodSource("excerpts")
    void theSourceHasTheseLinesInThisOrder(Excerpt excerpt) throws IOException {
        List<String> rest = lines(Files.readString(excerpt.source()));

        for (String piece : OMISSION.split(excerpt.code(), -1)) {
            List<String> shown = lines(piece);
            int at = Collections.indexOfSubList(rest, shown);
            assertThat(at)
                    .withFailMessage("Update %s, because %s lacks these lines:%n%s", PAGE, excerpt.source(), piece)
                    .isNotNegative();
            rest = rest.subList(at + shown.size(), rest.size());
        }
    }

    @Test
    void proseAndCodeTogetherStayWithinTheLimit() throws IOException {
        int words = Files.readString(PAGE).strip().split("\\s+").length;

        assertThat(words).as("the words of %s", PAGE).isLessThanOrEqualTo(MAX_WORDS);
    }

    private static List<String> lines(String code) {
        return code.lines().map(String::strip).toList();
    }
}
