package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.model.OperatingSystem;
import io.balsa.model.OwnerOnly;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A new file under a name of its own, so that several jobs can save into one folder. It is locked while it is open. So
 * the next job can tell the draft of a killed job, and removes it.
 */
@InternalApi
public record DraftFile(Path path, FileChannel channel) implements AutoCloseable {
    private static final String PREFIX = ".balsa-backup-";
    private static final String SUFFIX = ".tmp";

    public static DraftFile in(Path folder) throws IOException {
        removeAbandoned(folder);
        Path path = Files.createTempFile(folder, PREFIX, SUFFIX, OwnerOnly.file());
        path.toFile().deleteOnExit(); // after a signal
        FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            channel.lock(OperatingSystem.LOCKED_BYTE, 1, false);
        } catch (IOException noLocks) {
            // Then no other job gets the lock either, and none removes the draft.
        }
        return new DraftFile(path, channel);
    }

    private static void removeAbandoned(Path folder) throws IOException {
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(folder, PREFIX + "*" + SUFFIX)) {
            drafts.forEach(DraftFile::removeUnlessLocked);
        }
    }

    private static void removeUnlessLocked(Path draft) {
        if (!Files.isRegularFile(draft, LinkOption.NOFOLLOW_LINKS)
                || draft.toFile().length() == 0) {
            return; // an empty one may be about to be locked
        }
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            if (channel.tryLock() != null) {
                Files.delete(draft);
            }
        } catch (IOException | OverlappingFileLockException notOurs) {
            // It is another user's, is in use, or is gone.
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close(); // first, because Windows refuses to delete an open file twice
        } finally {
            Files.deleteIfExists(path);
        }
    }
}
