package io.balsa.storage;

import io.balsa.InternalApi;

/**
 * This process must not use the data folder: it belongs to another server, was written by a newer version, is locked by
 * another process, or needs an engine or a heap that this process lacks (exit code 7). Nothing in the folder is lost.
 */
@InternalApi
public final class FolderRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FolderRefusedException(String message) {
        super(message);
    }
}
