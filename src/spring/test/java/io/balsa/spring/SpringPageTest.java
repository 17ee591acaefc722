package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page shows code that the tests run. */
final class SpringPageTest {
    private static final Path PAGE = Path.of("src/site/markdown/spring.md");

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

        assertThat(Files.readString(PAGE).replaceAll("(?m)^(package|import) .*\n+", ""))
                .contains("```java\n" + String.join("\n", code).stripIndent() + "\n```");
    }

    @Test
    void theFirstApplicationCompilesAsItStands(@TempDir Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
        Matcher block = Pattern.compile("(?s)```java\n(.*?)```").matcher(Files.readString(PAGE));
        for (String file : List.of("Shop.java", "ReportJob.java", "Work.java")) {
            assertThat(block.find()).isTrue();
            arguments.add(
                    Files.writeString(folder.resolve(file), block.group(1)).toString());
        }

        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }
}
