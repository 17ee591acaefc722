package io.balsa.lock;

import io.balsa.LowLevel;

/** The bytes are not a command, query or reply of this version of the lock machine. */
@LowLevel
public final class LockFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    LockFormatException(String message) {
        super(message);
    }
}
