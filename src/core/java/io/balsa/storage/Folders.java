package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Deletes whole folders, for which the JDK has no method. */
@InternalApi
public final class Folders {
    private Folders() {}

    /** Deletes a folder with everything in it. Of a symbolic link, it deletes only the link. */
    public static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
