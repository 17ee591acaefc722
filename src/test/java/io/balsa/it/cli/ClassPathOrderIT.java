package io.balsa.it.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Java uses a class archive only with the jars in the order in which it was made. So that order must depend neither on
 * the file system nor on the locale. A shim in the place of Java prints its arguments.
 */
final class ClassPathOrderIT {
    private static final List<String> BY_BYTES = List.of("Z.jar", "a b.jar", "a-c.JAR", "ab.jar", "balsa-core-1.jar");
    private static final String SHIM = """
            #!/bin/sh
            [ "$1" != -fullversion ] || exec echo 'openjdk full version "25.0.1+1"'
            printf '%s\\n' "$@"
            """;

    @ParameterizedTest
    @CsvSource({"sh,node.sh,C", "sh,client.sh,C.UTF-8", "sh,demo.sh,C", "bash,node.sh,en_US.UTF-8"})
    void theJarsAreInTheOrderOfTheirNames(String shell, String script, String locale, @TempDir Path folder)
            throws Exception {
        Path lib = Files.createDirectories(folder.resolve("a home/lib")).toRealPath();
        Path bin = lib.resolveSibling("bin");
        Shell.run("cp", "-Rp", Shell.HOME.resolve("bin").toString(), bin.toString());
        assertThat(Files.writeString(bin.resolve("java"), SHIM).toFile().setExecutable(true))
                .isTrue();
        for (int place : List.of(3, 0, 4, 2, 1)) {
            Files.createFile(lib.resolve(BY_BYTES.get(place)));
        }
        Files.createFile(lib.resolve("notes.txt"));

        Shell.Result result = Shell.run(
                Map.of("JAVA_HOME", lib.getParent().toString(), "LC_ALL", locale),
                shell,
                bin.resolve(script).toString());

        assertThat(result.text().lines())
                .as(result.err())
                .containsSequence(
                        "-cp", BY_BYTES.stream().map(jar -> lib + "/" + jar).collect(joining(":")));
    }
}
