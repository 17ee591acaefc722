package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;

/**
 * The disk is full. While a segment is preallocated or a truncation is recorded, this is not a failure: nothing depends
 * on that file yet, and the log stays unchanged until there is room again. Anywhere else it is a failed write.
 */
@InternalApi
public final class StorageFullException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean ofQuota;

    public StorageFullException(String message) {
        this(message, false);
    }

    public StorageFullException(String message, boolean ofQuota) {
        super(message);
        this.ofQuota = ofQuota;
    }

    /** Returns whether the disk has refused a trial although it reports free space, as under a quota of the system. */
    public boolean isOfQuota() {
        return ofQuota;
    }
}
