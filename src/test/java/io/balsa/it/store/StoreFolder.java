package io.balsa.it.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The data folder of a node, whose files may come and go while a test looks at them. */
record StoreFolder(Path root) {
    List<Path> pool() {
        return list("store/files");
    }

    List<Path> work() {
        return list("store/work");
    }

    List<Path> snapshots() {
        return list("snapshot").stream()
                .filter(file -> !file.toString().endsWith(".draft"))
                .toList();
    }

    long snapshotIndex() {
        return snapshots().stream()
                .mapToLong(file -> Long.parseLong(file.getFileName().toString().replaceAll("\\D.*", "")))
                .max()
                .orElse(0);
    }

    boolean hasCheckpoint() {
        return !list("store/checkpoint").isEmpty();
    }

    /** A snapshot begins with its draft, before the engine writes its tables. */
    boolean hasDraft() {
        return Files.exists(root.resolve("snapshot/own.draft"));
    }

    boolean isReceiving() {
        return pool().stream().anyMatch(StoreFolder::isPart);
    }

    static boolean isPart(Path file) {
        return file.toString().endsWith(".part");
    }

    /** Puts a file into the working folder of a stopped node. It is gone when the next start has begun to restore. */
    Path mark() throws IOException {
        return Files.write(Files.createDirectories(root.resolve("store/work")).resolve("mark"), new byte[0]);
    }

    static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    private List<Path> list(String folder) {
        File[] files = root.resolve(folder).toFile().listFiles();
        return files == null
                ? List.of()
                : Stream.of(files).map(File::toPath).sorted().toList();
    }
}
