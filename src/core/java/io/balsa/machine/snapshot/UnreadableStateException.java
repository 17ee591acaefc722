package io.balsa.machine.snapshot;

import io.balsa.InternalApi;

/** A state cannot be written, or would not come back. It fails only that snapshot, so the log stays. */
@InternalApi
public final class UnreadableStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnreadableStateException(String message) {
        super(message);
    }
}
