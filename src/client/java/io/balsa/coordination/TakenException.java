package io.balsa.coordination;

/** Other owners hold the lock or the permits, and have not released them in time. The cluster has confirmed that. */
public final class TakenException extends RuntimeException {
    TakenException(String message) {
        super(message);
    }
}
