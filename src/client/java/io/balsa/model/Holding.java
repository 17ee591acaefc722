package io.balsa.model;

import io.balsa.InternalApi;

/**
 * Something that ends with the session that holds it.
 *
 * @param name of the lock in UTF-8, or the key
 * @param fence of a lock that is held; otherwise 0
 * @param client what the owner of a lock says about itself; empty for a key
 */
@InternalApi
public record Holding(Kind kind, byte[] name, long fence, byte[] client) {
    /** What is held. */
    public enum Kind {
        /** Permits of a lock, a semaphore or an election. */
        LOCK,
        /** A place in the queue for them. */
        WAIT,
        /** A value that is removed when the session ends. */
        KEY
    }
}
