package io.balsa.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code PekkoVersionsIT} shows that it finds what is missing. */
final class LinkageTest {
    private static final Path CORE = Path.of("target/core/classes");
    private static final Linkage ALL = new Linkage(PekkoVersions.FRONT_DOOR, name -> true);

    @Test
    void thePekkoOfTheBuildLacksNothing() {
        assertThat(ALL.missing()).isEmpty();
    }

    @Test
    void aCheckThatCanReadNothingDoesNotPass() {
        assertThat(PekkoVersions.missing(new Linkage("io.balsa.Absent", name -> true)))
                .singleElement()
                .asString()
                .contains("cannot read its own class files");
    }

    @Test
    void itReadsEveryClassOfTheCoreThatUsesPekko() throws IOException {
        try (Stream<Path> files = Files.walk(CORE)) {
            assertThat(files.filter(LinkageTest::usesPekko).map(LinkageTest::name))
                    .hasSizeGreaterThan(50)
                    .filteredOn(name -> !ALL.reached().contains(name))
                    .isEmpty();
        }
    }

    /** A name that follows an L is only part of a signature. */
    private static boolean usesPekko(Path file) {
        try {
            return file.toString().endsWith(".class")
                    && Files.readString(file, StandardCharsets.ISO_8859_1).matches("(?s).*[^L]org/apache/pekko/.*");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String name(Path file) {
        return CORE.relativize(file).toString().replace(".class", "").replace(File.separatorChar, '.');
    }
}
