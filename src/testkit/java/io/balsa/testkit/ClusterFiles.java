package io.balsa.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The temporary folder with the data folders of a test cluster's nodes. */
record ClusterFiles(Path folder) {
    static ClusterFiles create() {
        try {
            return new ClusterFiles(Files.createTempDirectory("balsa-cluster-"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a folder: set java.io.tmpdir to one that can be written", e);
        }
    }

    void delete() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + folder + ": delete it by hand", e);
        }
    }
}
