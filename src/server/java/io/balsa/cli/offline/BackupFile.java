package io.balsa.cli.offline;

import io.balsa.cli.failure.Failure;
import io.balsa.model.OperatingSystem;
import io.balsa.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What the argument FILE of a backup verb leads to.
 *
 * @param path as it was typed
 */
record BackupFile(Path path, Type type) {
    private static final Path DESCRIPTORS = Path.of("/dev/fd");

    /** From {@code client.sh}: the numbers of the caller's descriptors above 2, separated by blanks. */
    private static final String CALLERS = "balsa.caller.descriptors";

    /** As many as Linux follows. */
    private static final int MOST_LINKS = 40;

    /** The bits for the type in the mode of a file, and their value for a pipe. */
    private static final int TYPE_BITS = 0xF000;

    private static final int PIPE_BITS = 0x1000;

    enum Type {
        /** Standard output for a verb that writes, standard input for one that reads. */
        STANDARD,
        PIPE,
        /** A file that the caller has opened, as in {@code /dev/fd/3}. It may have no name. */
        OPENED,
        FILE,
        MISSING
    }

    /** @throws Failure when no backup can be written there */
    static BackupFile toWrite(Path path) {
        BackupFile file = of(path, "1");
        if (file.type == Type.MISSING && Files.isSymbolicLink(path)) {
            throw Failure.usage("the link " + path + " leads to nothing", "remove it, or name the file itself");
        }
        return file.isStandardOutput() ? new BackupFile(path, Type.STANDARD) : file;
    }

    /** After {@code 3>&1}, the answer of the verb would get into the backup at {@code /dev/fd/3}. */
    private boolean isStandardOutput() {
        try {
            return (type == Type.PIPE || type == Type.OPENED) && Files.isSameFile(path, DESCRIPTORS.resolve("1"));
        } catch (IOException noDescriptors) {
            return false;
        }
    }

    /** @throws Failure when there is nothing to read */
    static BackupFile toRead(Path path) {
        BackupFile file = of(path, "0");
        if (file.type == Type.MISSING) {
            throw Failure.usage(
                    "there is no file " + path + ", or its folder is closed to this user",
                    "client.sh backup save " + path + " makes one");
        }
        return file;
    }

    /** @param standard the number of the descriptor that a dash stands for */
    private static BackupFile of(Path path, String standard) {
        try {
            Optional<String> descriptor = path.toString().equals("-") ? Optional.of(standard) : descriptor(path);
            boolean isStandard = descriptor.equals(Optional.of(standard));
            return new BackupFile(path, isStandard ? Type.STANDARD : type(path, descriptor));
        } catch (IOException e) {
            throw new StorageException("cannot look at " + path, e);
        }
    }

    private static Type type(Path path, Optional<String> descriptor) throws IOException {
        boolean exists = Files.exists(path);
        if (exists && !Files.isRegularFile(path)) {
            return requirePipe(path);
        }
        if (descriptor.isEmpty()) {
            return exists ? Type.FILE : Type.MISSING;
        }
        // Any other descriptor is one of Java's, and leads to a jar or to the JDK.
        if (!List.of(System.getProperty(CALLERS, "").split(" ")).contains(descriptor.get())) {
            throw Failure.usage(
                    path + " is no descriptor that was opened for a backup",
                    "give - and use a pipe: sudo and ssh pass on only the standard streams");
        }
        return Type.OPENED;
    }

    private static Type requirePipe(Path path) throws IOException {
        if (OperatingSystem.isWindows()
                || Files.isDirectory(path)
                || ((int) Files.getAttribute(path, "unix:mode") & TYPE_BITS) != PIPE_BITS) {
            throw Failure.usage(
                    path + " is a folder or a device",
                    "name a file or a pipe, or give - for the standard stream; with shards, name a path"
                            + " that does not exist yet");
        }
        return Type.PIPE;
    }

    /** Returns the number of this process's descriptor that the path names, through any links. */
    private static Optional<String> descriptor(Path path) throws IOException {
        Path at = path.toAbsolutePath();
        for (int links = 0; links < MOST_LINKS && at.getParent() != null; links++) {
            if (holdsDescriptors(at.getParent())) {
                return Optional.of(at.getFileName().toString());
            }
            if (!Files.isSymbolicLink(at)) {
                break;
            }
            at = at.resolveSibling(Files.readSymbolicLink(at));
        }
        return Optional.empty();
    }

    private static boolean holdsDescriptors(Path folder) throws IOException {
        return !OperatingSystem.isWindows()
                && Files.isDirectory(folder)
                && Files.isDirectory(DESCRIPTORS)
                && folder.toRealPath().equals(DESCRIPTORS.toRealPath());
    }
}
