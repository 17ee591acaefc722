package io.balsa.storage;

import io.balsa.model.OperatingSystem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** How a {@link FileDisk} changes the names of files. The defaults are for POSIX, where open files are no obstacle. */
interface FileNames {
    /** Passes each call to the operating system as it is. */
    FileNames DIRECT = new FileNames() {};

    static FileNames ofThisSystem() {
        return OperatingSystem.isWindows() ? new WindowsNames(DIRECT, Duration.ofSeconds(1)) : DIRECT;
    }

    /** Renames a file, and replaces the one that had the new name. */
    default void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    default void delete(Path file) throws IOException {
        Files.delete(file);
    }

    /** Makes the names in a folder durable. */
    default void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns whether a file in a listing has been deleted, and only waits for its last reader. */
    default boolean isDeleted(Path file) {
        return false;
    }

    /** Returns whether {@link #move} is atomic also when the file that it replaces is open. */
    default boolean replacesOpenFiles() {
        return true;
    }

    /** @throws FolderRefusedException when the system cannot have a folder with this path */
    default void requireAllowed(Path folder) {}

    /** Removes the {@linkplain #isDeleted deleted} files that an earlier process has left in or below a folder. */
    default void removeLeftovers(Path folder) {}
}
