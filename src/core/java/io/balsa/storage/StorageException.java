package io.balsa.storage;

import io.balsa.InternalApi;
import java.nio.file.FileSystemException;

/**
 * The disk failed to read, write or sync. The server must not acknowledge anything after this: the system's cache may
 * hold data that never reaches the disk, and a later successful sync does not prove that it did. So the process ends
 * (exit code 8), and recovery runs at the next start.
 */
@InternalApi
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean lacksOpenFiles;

    public StorageException(String message, Throwable cause) {
        this(message, cause, OpenFiles.explain(cause));
    }

    private StorageException(String message, Throwable cause, boolean lacksOpenFiles) {
        super(message + ": " + reason(cause) + (lacksOpenFiles ? "; " + OpenFiles.NEXT_STEP : ""), cause);
        this.lacksOpenFiles = lacksOpenFiles;
    }

    /** Returns whether the disk is sound, and the process may open no more files. The message has the next step. */
    public boolean lacksOpenFiles() {
        return lacksOpenFiles;
    }

    /**
     * Returns the message. Some file exceptions have only a path as their message, so this adds the name of their
     * class, which says what went wrong.
     */
    private static String reason(Throwable cause) {
        boolean onlyPath = cause instanceof FileSystemException failure && failure.getReason() == null;
        return onlyPath ? cause.getClass().getSimpleName() + " " + cause.getMessage() : cause.getMessage();
    }
}
