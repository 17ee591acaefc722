package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** How many files a data folder keeps open, and whether the process can open more. */
@InternalApi
public final class OpenFiles {
    /** What an operator does about a lack of them. */
    public static final String NEXT_STEP = "raise the limit of open files (ulimit -n, or LimitNOFILE with systemd)";

    /** The files of a group with one segment and one snapshot. */
    public static final int OF_SMALL_GROUP = 8;

    /** The lock, the identity, the ballot, the history, a redo mark or applied-1, and the next segment. */
    private static final int OF_EVERY_GROUP = 6;

    /** Other threads may close a few files between a failure and the probe. */
    private static final int PROBES = 32;

    private OpenFiles() {}

    /** Returns about how many files a server keeps open in this folder. */
    public static int keptBy(Disk folder) throws IOException {
        int growing = Segment.names(folder).size()
                + folder.list(SnapshotFile.FOLDER).size()
                + folder.list(FilePool.FOLDER).size();
        return Math.max(OF_SMALL_GROUP, OF_EVERY_GROUP + growing);
    }

    /**
     * Returns whether an operation has failed because the process may open no more files. Java has no exception for
     * EMFILE, and the system's message is in the user's language. So this tries to open a file that is on no disk.
     */
    static boolean explain(Throwable failure) {
        return hasNoKnownCause(failure) && !canOpen(PROBES);
    }

    private static boolean canOpen(int count) {
        try (FileChannel probe = FileChannel.open(Path.of("/dev/null"))) {
            return probe.isOpen() && (count == 1 || canOpen(count - 1));
        } catch (IOException failure) {
            return !hasNoKnownCause(failure);
        }
    }

    private static boolean hasNoKnownCause(Throwable failure) {
        return failure.getClass() == FileSystemException.class;
    }
}
