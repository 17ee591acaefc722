package io.balsa.rocksdb;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes native libraries from the jar of RocksDB, for the slim archive and the container image. It is shipped because
 * the image is built with a JRE, which has neither a compiler nor a tool for jars.
 */
final class SlimJar {
    private static final String PREFIX = "librocksdbjni-";

    private SlimJar() {}

    /** Takes the jar, and then the file names of the libraries to keep; without any, that of this platform stays. */
    public static void main(String... arguments) throws IOException {
        List<String> named = Stream.of(arguments).skip(1).toList();
        List<String> kept = named.isEmpty() ? List.of(Library.fileName()) : named;
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            List<String> present = libraries(jar);
            if (!present.containsAll(named)) {
                throw new IOException("name only libraries that " + arguments[0] + " has: " + present);
            }
            for (String other : present.stream().filter(not(kept::contains)).toList()) {
                Files.delete(jar.getPath(other));
            }
        }
    }

    private static List<String> libraries(FileSystem jar) throws IOException {
        try (Stream<Path> files = Files.list(jar.getPath("/"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(PREFIX))
                    .toList();
        }
    }
}
