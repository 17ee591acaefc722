package io.balsa.storage;

/**
 * This process must not use the data folder: it belongs to another server, was written by a newer version, is locked by
 * another process, or needs an engine or a heap that this process lacks (exit code 7). Nothing in the folder is lost.
 */
public final class FolderRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FolderRefusedException(String message) {
        super(message);
    }
}
