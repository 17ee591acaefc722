package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every class and method that a page or the map names exists under this name. */
final class PageClassesTest {
    /** As in {@code role.Leader#onSubmit}. */
    private static final String QUALIFIED = "`((?:[a-z]+\\.)+[A-Z]\\w+)(?:#(\\w+))?`";

    /** As in {@code LeaseReadsTest}. */
    private static final String TEST = "`(\\w+(?:Test|IT))(?:#(\\w+))?`";

    /** As {@link #QUALIFIED}, but without quotes, and not the classes of Pekko. */
    private static final String IN_MAP = "(?<![\\w.])(?!org\\.)((?:[a-z]+\\.)+[A-Z]\\w+)(?:#(\\w+))?";

    @ParameterizedTest
    @CsvSource({
        "architecture.md, " + QUALIFIED,
        "decisions.md, " + QUALIFIED,
        "verification.md, " + TEST,
        "contributing.md, " + QUALIFIED,
        "contributing.md, " + TEST
    })
    void everyNamedClassIsThere(String page, String name) throws IOException {
        assertAllExist(SitePages.read(page), name);
    }

    @Test
    void everyTestOfAGuaranteeOrDecisionIsThere() throws IOException {
        assertAllExist(Files.readString(TestedByTest.LIST), TEST);
    }

    @Test
    void everyClassOfTheMapIsThere() throws IOException {
        assertAllExist(Files.readString(Path.of("src/core/java/io/balsa/package-info.java")), IN_MAP);
    }

    private static void assertAllExist(String text, String name) throws IOException {
        List<Path> sources = sources();
        List<MatchResult> names = Pattern.compile(name).matcher(text).results().toList();
        List<String> missing = new ArrayList<>();
        for (MatchResult named : names) {
            if (!exists(sources, named.group(1), named.group(2))) {
                missing.add(named.group());
            }
        }
        assertThat(names).isNotEmpty();
        assertThat(missing).isEmpty();
    }

    private static List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src"))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    private static boolean exists(List<Path> sources, String type, String method) throws IOException {
        Path end = Path.of(type.replace('.', '/') + ".java");
        Optional<Path> source =
                sources.stream().filter(file -> file.endsWith(end)).findFirst();
        return source.isPresent()
                && (method == null || Files.readString(source.get()).contains(" " + method + "("));
    }
}
