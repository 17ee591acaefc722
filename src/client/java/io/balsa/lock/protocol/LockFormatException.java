package io.balsa.lock.protocol;

import io.balsa.InternalApi;

/** The bytes are not a command, query or reply of this version of the lock machine. */
@InternalApi
public final class LockFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    LockFormatException(String message) {
        super(message);
    }
}
