package io.balsa.coordination;

/** Others hold what was asked for, and have not released it in time. This is certain. */
public final class TakenException extends RuntimeException {
    TakenException(String message) {
        super(message);
    }
}
