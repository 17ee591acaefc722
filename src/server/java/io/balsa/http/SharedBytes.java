package io.balsa.http;

import java.util.concurrent.atomic.AtomicLong;

/** Memory that all tunnels of a node share. Thread-safe. */
final class SharedBytes {
    private final long limit;
    private final AtomicLong taken = new AtomicLong();

    SharedBytes(long limit) {
        this.limit = limit;
    }

    long limit() {
        return limit;
    }

    /**
     * Takes bytes if there is room. While no other request has any, there is room for any number.
     *
     * @param had the bytes that the caller has taken for the same thing before
     */
    boolean tryTake(long bytes, long had) {
        long all = taken.addAndGet(bytes);
        boolean room = all <= limit || all == had + bytes;
        if (!room) {
            release(bytes);
        }
        return room;
    }

    /** Takes bytes that are in memory already. */
    void take(long bytes) {
        taken.addAndGet(bytes);
    }

    void release(long bytes) {
        taken.addAndGet(-bytes);
    }

    boolean isFull() {
        return taken.get() >= limit;
    }
}
