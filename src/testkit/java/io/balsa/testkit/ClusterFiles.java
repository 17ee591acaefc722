package io.balsa.testkit;

import io.balsa.storage.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + folder + ": delete it by hand", e);
        }
    }
}
