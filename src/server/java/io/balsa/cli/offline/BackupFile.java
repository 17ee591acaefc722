package io.balsa.cli.offline;

import io.balsa.cli.offline.OfflineFailure.Kind;
import io.balsa.storage.FileDisk;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the file of a backup that was named on the command line. */
final class BackupFile {
    private static final String NO_FILE = " is a folder, a device or a pipe, not a file";

    private BackupFile() {}

    /**
     * Returns the backup to write. It replaces an existing file, or the file that a link leads to.
     *
     * @throws OfflineFailure when the path leads to something other than a file, for example a device, which the backup
     *     would replace
     */
    static Backup toWrite(Path path) {
        if (Files.isRegularFile(path)) {
            return at(real(path));
        }
        if (Files.exists(path)) {
            throw usage(path + NO_FILE, "save to a file; it can be compressed or copied when it is whole");
        }
        if (Files.isSymbolicLink(path)) {
            throw usage("the link " + path + " leads to nothing", "remove it, or name the file itself");
        }
        return at(path);
    }

    /**
     * Returns an existing backup.
     *
     * @throws OfflineFailure when there is none
     */
    static Backup toRead(Path path) {
        if (!Files.exists(path)) {
            throw usage("there is no file " + path, "client.sh backup save " + path + " makes one");
        }
        if (!Files.isRegularFile(path)) {
            throw usage(path + NO_FILE, "a backup is read more than once: write it to a file first");
        }
        return at(path);
    }

    private static Path real(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            throw new StorageException("cannot look at " + file, e);
        }
    }

    private static Backup at(Path file) {
        Path whole = file.toAbsolutePath();
        return new Backup(new FileDisk(whole.getParent()), whole.getFileName().toString());
    }

    private static OfflineFailure usage(String message, String hint) {
        return new OfflineFailure(Kind.USAGE, message, hint);
    }
}
