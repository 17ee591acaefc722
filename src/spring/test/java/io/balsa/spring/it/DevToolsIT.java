package io.balsa.spring.it;

import static org.assertj.core.api.Assertions.assertThat;

import example.client.Visitor;
import io.balsa.spring.Apps;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** DevTools closes the context and starts another in the same JVM, which needs the node's port and folder again. */
@Tag("slow-5")
final class DevToolsIT {
    @Test
    void aRestartFindsThePortFreeAndTheDataKept(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        Path watched = Files.createDirectory(folder.resolve("classes"));
        String libraries = Programs.libraries("shedlock|" + Programs.OPTIONAL).stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String classPath = String.join(
                File.pathSeparator, watched.toString(), Programs.testClasses().toString(), libraries);
        List<String> launch =
                List.of("-Dspring.devtools.livereload.enabled=false", "-cp", classPath, Visitor.class.getName());
        try (Programs programs = new Programs(folder)) {
            Process process = programs.start("visitor", Map.of(), launch, Apps.onlyNode(folder.resolve("data")));
            Apps.await(
                    "the first visit",
                    () -> !process.isAlive() || programs.output("visitor").contains("visit 1"));

            Files.writeString(watched.resolve("changed.txt"), "new");

            Apps.await(
                    "the second visit",
                    () -> !process.isAlive() || programs.output("visitor").contains("visit 2"));
            assertThat(programs.output("visitor")).contains("visit 2 by RestartClassLoader");
        }
    }
}
