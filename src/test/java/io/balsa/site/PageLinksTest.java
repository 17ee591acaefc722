package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every link in a page, an error message or an alert leads to a file that exists and, if it names a heading, to a
 * heading of that file. The manual stays short, and describes only the current release.
 */
final class PageLinksTest {
    private static final Path README = Path.of("README.md");
    private static final Path MANUAL = Path.of("src/site/markdown");
    private static final Path NAVIGATION = MANUAL.resolve("SUMMARY.md");
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(#[^)\\s]*)?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```");
    private static final List<String> GENERATED = List.of("cli.md", "configuration.md", "http-routes.md");
    private static final Pattern WORD = Pattern.compile("\\S+");

    /** The files of the product: scripts, configuration, and the sources and resources of all modules but the tests. */
    private static final Pattern PRODUCT = Pattern.compile("(bin|conf|src/(?!test/|site/|build/|spring/test/)).*");

    /** The name of a page in a message or a comment. A name in another folder is not a page. */
    private static final Pattern MENTION =
            Pattern.compile("(?<![\\w/.-])(?:src/site/markdown/)?([\\w-]+\\.md)\\b(#[\\w-]+)?");

    private static final Pattern HEADING_IN_WORDS = Pattern.compile("[Ss]ee [A-Z][a-z ]+ in [\\w-]+\\.md");
    private static final Pattern HISTORY =
            Pattern.compile("(?i)\\b(below\\s+format\\s+level|the\\s+previous\\s+release|used\\s+to)\\b");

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
    void everyPageThatTheProductNamesExistsWithItsHeading() throws IOException {
        List<MatchResult> mentions = new ArrayList<>();
        for (Path file : productFiles()) {
            mentions.addAll(MENTION.matcher(textOf(file)).results().toList());
        }
        assertThat(mentions)
                .extracting(mention -> mention.group())
                .contains("backup.md#two-histories", "monitoring.md#a-log-that-hangs", "spring.md");
        for (MatchResult mention : mentions) {
            Path neighbor = mention.group(1).matches("(README|CHANGELOG)\\.md") ? README : NAVIGATION;
            assertThat(exists(neighbor, mention.group(1), mention.group(2)))
                    .as(mention.group())
                    .isTrue();
        }
    }

    /** Only an anchor can be checked, unlike the words "see Missing files in backup.md". */
    @Test
    void theProductNamesHeadingsByTheirAnchors() throws IOException {
        for (Path file : productFiles()) {
            assertThat(matches(HEADING_IN_WORDS, textOf(file))).as("%s", file).isEmpty();
        }
    }

    @Test
    void theManualIsShort() throws IOException {
        List<Path> written = pages().stream()
                .filter(page -> page.startsWith(MANUAL))
                .filter(page -> !GENERATED.contains(page.getFileName().toString()))
                .toList();
        int words = 0;
        for (Path page : written) {
            words += matches(WORD, Files.readString(page)).size();
        }
        assertThat(written).hasSizeLessThanOrEqualTo(40);
        assertThat(words).as("the words without the generated references").isLessThanOrEqualTo(63_000);
    }

    @Test
    void onlyTheUpgradePageSpeaksOfOlderReleases() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : pages()) {
            if (!page.endsWith("upgrade.md")) {
                matches(HISTORY, Files.readString(page)).forEach(words -> found.add(page + ": " + words));
            }
        }
        assertThat(found).isEmpty();
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }

    private static List<Path> productFiles() throws IOException {
        List<Path> product = new ArrayList<>();
        for (String folder : List.of("bin", "conf", "src")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                files.filter(Files::isRegularFile)
                        .filter(file -> PRODUCT.matcher(file.toString()).matches())
                        .forEach(product::add);
            }
        }
        return product;
    }

    /** Reads any file, even a binary one, and joins the string literals that a line break divides. */
    private static String textOf(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll("\"\\s*\\+ \"", "");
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
