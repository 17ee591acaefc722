package io.balsa.site;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sources of the modules that run in production, as text. */
public final class Sources {
    private static final List<Path> MODULES = List.of(
            Path.of("src/client"),
            Path.of("src/core"),
            Path.of("src/rocksdb"),
            Path.of("src/server"),
            Path.of("src/pekko"),
            Path.of("src/persistence"));

    private Sources() {}

    /** The text of all files with this ending, one after another. */
    public static String text(String ending) {
        return MODULES.stream()
                .flatMap(Sources::files)
                .filter(file -> file.toString().endsWith(ending))
                .map(Sources::read)
                .collect(Collectors.joining());
    }

    private static Stream<Path> files(Path module) {
        try (Stream<Path> files = Files.walk(module)) {
            return files.filter(Files::isRegularFile).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
