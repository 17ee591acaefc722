package io.balsa.model;

import io.balsa.InternalApi;

/** Thrown when bytes are no valid entries: a length, a checksum, the order or a payload is wrong. */
@InternalApi
public class CorruptEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CorruptEntryException(String message) {
        super(message);
    }

    public CorruptEntryException(String message, Throwable cause) {
        super(message, cause);
    }
}
