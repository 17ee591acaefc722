package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every link on a page leads to a file that exists and, if it names a heading, to a heading of that file. */
final class PageLinksTest {
    private static final Path README = Path.of("README.md");
    private static final Path MANUAL = Path.of("src/site/markdown");
    private static final Path NAVIGATION = MANUAL.resolve("SUMMARY.md");
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(#[^)\\s]*)?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```");

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            broken.addAll(brokenLinks(page));
        }
        assertThat(broken).isEmpty();
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (MatchResult link : links(page)) {
            if (!exists(page, link.group(1), link.group(2))) {
                broken.add(page + ": " + link.group());
            }
        }
        return broken;
    }

    @Test
    void theReadmeLinksTheContentsAndOnlyTheMainPages() throws IOException {
        assertThat(linkedPages(README)).contains(NAVIGATION).hasSizeLessThanOrEqualTo(15);
    }

    /** The site has only the pages of its navigation. That lists itself too, because the README links to it. */
    @Test
    void theNavigationListsEveryPage() throws IOException {
        assertThat(linkedPages(NAVIGATION)).containsExactlyInAnyOrderElementsOf(pages());
    }

    private static List<Path> linkedPages(Path page) throws IOException {
        return links(page).stream()
                .map(link -> page.resolveSibling(link.group(1)).normalize())
                .filter(pages()::contains)
                .distinct()
                .toList();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> manual = Files.list(MANUAL)) {
            return Stream.concat(Stream.of(README), manual.filter(Files::isRegularFile))
                    .sorted()
                    .toList();
        }
    }

    private static List<MatchResult> links(Path page) throws IOException {
        return LINK.matcher(withoutCode(page)).results().toList();
    }

    private static String withoutCode(Path page) throws IOException {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }

    private static boolean exists(Path page, String file, String heading) throws IOException {
        Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        return Files.exists(target) && (heading == null || anchors(target).contains(heading));
    }

    /** The anchors that Git hosts make of headings. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(withoutCode(page))
                .results()
                .map(heading -> heading.group(1).strip().toLowerCase(Locale.ROOT))
                .map(text -> "#" + text.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
                .toList();
    }
}
