package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page shows code that the tests run. */
final class SpringPageTest {
    @ParameterizedTest
    @CsvSource({
        "example/shop/Shop, application",
        "example/shop/ReportJob, claim",
        "example/shop/CleanupJob, shedlock",
        "io/balsa/spring/LockRegistryIT, registry",
        "io/balsa/spring/LeaderElectionIT, fence"
    })
    void showsTheCodeThatRuns(String file, String part) throws IOException {
        List<String> source = Files.readAllLines(Path.of("src/spring/test/java", file + ".java"));
        List<String> markers = source.stream().map(String::strip).toList();
        List<String> code = source.subList(markers.indexOf("// begin " + part) + 1, markers.indexOf("// end " + part));

        assertThat(Files.readString(Path.of("src/site/markdown/spring.md")))
                .contains("```java\n" + String.join("\n", code).stripIndent() + "\n```");
    }
}
