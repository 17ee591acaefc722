package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The notices in the distribution name exactly its libraries. A trial release compares their whole text. */
@Tag("light")
final class NoticesIT {
    @Test
    void eachLibraryHasItsNotice() throws IOException {
        List<String> named = Files.readAllLines(Shell.HOME.resolve("THIRD-PARTY.txt")).stream()
                .filter(line -> line.matches("[\\w.-]+\\.jar"))
                .toList();

        try (Stream<Path> lib = Files.list(Shell.HOME.resolve("lib"))) {
            assertThat(lib.map(jar -> jar.getFileName().toString()))
                    .as("the libraries in THIRD-PARTY.txt; src/build/notices.py says how to update it")
                    .filteredOn(name -> name.endsWith(".jar") && !name.startsWith("balsa-"))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(named);
        }
    }
}
