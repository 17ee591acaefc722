package io.balsa.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes Linux as strict as Windows at its worst: no folder can be synced, no open file can be replaced, and a deleted
 * file keeps its name until it is closed. Linux tells which files this process has open, whatever code opened them.
 */
final class WindowsRules implements FileNames {
    private final Set<Path> deletePending = new HashSet<>();
    private int scannedFor;
    private int refusedReplacements;

    /** Refuses this many changes, as while a virus scanner reads the file. */
    void scanFor(int changes) {
        scannedFor = changes;
    }

    int refusedReplacements() {
        return refusedReplacements;
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        requireChangeable(from);
        if (isOpen(to)) {
            refusedReplacements++;
            throw new AccessDeniedException(to.toString());
        }
        FileNames.super.move(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
        requireChangeable(file);
        if (isOpen(file)) {
            deletePending.add(file);
        } else {
            Files.delete(file);
        }
    }

    @Override
    public void sync(Path folder) throws IOException {
        throw new AccessDeniedException(folder.toString());
    }

    /** Removes the deleted files that have been closed since. */
    void finishDeletions() throws IOException {
        for (Path file : List.copyOf(deletePending)) {
            if (!isOpen(file)) {
                Files.delete(file);
                deletePending.remove(file);
            }
        }
    }

    private void requireChangeable(Path file) throws IOException {
        finishDeletions();
        if (deletePending.contains(file)) {
            throw new AccessDeniedException(file.toString());
        }
        if (scannedFor > 0) {
            scannedFor--;
            throw new FileSystemException(file.toString(), null, "it is being used by another process");
        }
    }

    private static boolean isOpen(Path file) {
        return openFiles().anyMatch(open -> isSame(open, file));
    }

    private static boolean isSame(Path descriptor, Path file) {
        try {
            return Files.isSameFile(descriptor, file);
        } catch (IOException closedOrMissing) {
            return false;
        }
    }

    private static Stream<Path> openFiles() {
        return Stream.of(new File("/proc/self/fd").listFiles()).map(File::toPath);
    }

    /** Returns the files in and below a folder that are open, and so keep it from being deleted or renamed. */
    static List<Path> openIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(WindowsRules::isOpen)
                    .toList();
        }
    }
}
