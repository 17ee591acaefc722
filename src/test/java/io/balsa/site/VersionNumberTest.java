package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pages, image and chart name the version of the POMs. {@code src/build/version.sh} sets it in all of them. */
final class VersionNumberTest {
    private static final String NUMBER = "(\\d+\\.\\d+\\.\\d+(?:-[0-9A-Z]+)?)";
    private static final String IN_A_POM = "<artifactId>balsa[^<]*</artifactId>\\s*<version>";

    @Test
    void dependenciesAndFoldersHaveTheVersion() throws IOException {
        assertThat(numbersAfter(IN_A_POM + "|\"balsa[^\"]*\" % \"|balsa-", "README.md", "src/site/markdown", "conf"))
                .containsOnly(version());
    }

    @Test
    void imageAndChartHaveItWithoutSnapshot() throws IOException {
        assertThat(numbersAfter("balsa:|^version: |^appVersion: ", "README.md", "src/site/markdown", "conf"))
                .containsOnly(version().replace("-SNAPSHOT", ""));
    }

    private static String version() throws IOException {
        return numbersAfter(IN_A_POM, "src/bom/pom.xml").get(0);
    }

    private static List<String> numbersAfter(String prefix, String... places) throws IOException {
        Pattern mention = Pattern.compile("(?m)(?:" + prefix + ")" + NUMBER);
        List<String> numbers = new ArrayList<>();
        for (String place : places) {
            for (Path file : files(place)) {
                mention.matcher(Files.readString(file)).results().forEach(found -> numbers.add(found.group(1)));
            }
        }
        return numbers;
    }

    private static List<Path> files(String place) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(place))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
