package io.balsa.http.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** The files of the dashboard are small, load nothing from other servers, and never turn text into markup. */
final class PageTest {
    private static final Path FOLDER = Path.of("src/server/resources/io/balsa/http/browser");
    private static final long MOST_BYTES = 172_000;
    private static final int MOST_LINES = 400;
    private static final int LONGEST_LINE = 120;
    private static final Pattern REFERENCE = Pattern.compile("(?: from '| href=\"| src=\"|url\\(|import\\()([^\"')]+)");

    @Test
    void allFilesAreServedAndNoOthers() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(DashboardRoutes.FILES);
        }
    }

    @Test
    void theWholePageIsSmall() {
        assertThat(DashboardRoutes.FILES.stream()
                        .mapToLong(name -> text(name).getBytes(UTF_8).length)
                        .sum())
                .isLessThan(MOST_BYTES);
        assertThat(DashboardRoutes.FILES)
                .allSatisfy(name -> assertThat(text(name).lines())
                        .as(name)
                        .hasSizeLessThanOrEqualTo(MOST_LINES)
                        .allMatch(line -> line.length() <= LONGEST_LINE || !name.endsWith(".mjs")));
    }

    @Test
    void nothingIsLoadedFromOtherServers() {
        for (String name : DashboardRoutes.FILES) {
            String text = text(name);
            List<String> references = REFERENCE
                    .matcher(text)
                    .results()
                    .map(found -> found.group(1))
                    .filter(found -> !found.startsWith("#"))
                    .toList();
            assertThat(text.replace("http://www.w3.org/2000/svg", "")).as(name).doesNotContain("http://", "https://");
            assertThat(references)
                    .as(name)
                    .allSatisfy(reference ->
                            assertThat(DashboardRoutes.FILES).contains(reference.replaceFirst("^(/page/|\\./)", "")));
        }
        assertThat(text("main.mjs")).contains("from './live.mjs'");
    }

    @Test
    void noNameBecomesMarkup() {
        assertThat(DashboardRoutes.FILES)
                .filteredOn(name -> name.endsWith(".mjs"))
                .hasSizeGreaterThan(5)
                .allSatisfy(name -> assertThat(text(name))
                        .doesNotContain("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(")
                        .doesNotContain("new Function", "DOMParser", "createContextualFragment"));
        assertThat(text("index.html")).doesNotContain("style=", "onclick=").doesNotContainPattern("<script>|<style");
    }

    /** Amber and red stand for problems, so no term may have these colours: a healthy log would look broken. */
    @Test
    void noTermHasTheColourOfAWarning() {
        List<Color> terms = Pattern.compile("--t[0-7]: (#[0-9a-f]{6});")
                .matcher(text("style.css"))
                .results()
                .map(found -> Color.decode(found.group(1)))
                .toList();

        assertThat(terms).hasSize(16).allSatisfy(term -> {
            float hue = Color.RGBtoHSB(term.getRed(), term.getGreen(), term.getBlue(), null)[0] * 360;
            assertThat(hue).as("hue of %s, degrees", term).isBetween(75f, 330f);
        });
    }

    /** Users of speech input say what a button shows, so its accessible name must contain that text (WCAG 2.5.3). */
    @Test
    void theAccessibleNameOfAButtonHasItsText() {
        List<MatchResult> named = Pattern.compile("<button[^>]* aria-label=\"([^\"]*)\"[^>]*>([^<]*)<")
                .matcher(text("index.html"))
                .results()
                .toList();

        assertThat(named)
                .isNotEmpty()
                .allSatisfy(button -> assertThat(button.group(1)).contains(button.group(2)));
    }

    /** Runs the page's own tests in Node.js. */
    @Test
    void theTestsOfTheScriptsPass() throws Exception {
        Process node = start();
        String said = new String(node.getInputStream().readAllBytes(), UTF_8);
        assertThat(node.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(node.exitValue()).as(said).isZero();
        assertThat(said).containsPattern("# pass [1-9]").contains("# fail 0");
    }

    private static Process start() throws IOException {
        try {
            return new ProcessBuilder(
                            "node",
                            "--test",
                            "--test-reporter=tap",
                            "src/test/js/page.test.mjs",
                            "src/test/js/headline.test.mjs",
                            "src/test/js/shards.test.mjs",
                            "src/test/js/operator.test.mjs")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException missing) {
            if (System.getProperty("balsa.browser", "").equals("required")) {
                throw missing;
            }
            Assumptions.abort("NOT TESTED: there is no node on the path; install Node.js 26 or newer");
            throw missing;
        }
    }

    private static String text(String name) {
        try {
            return Files.readString(FOLDER.resolve(name));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
