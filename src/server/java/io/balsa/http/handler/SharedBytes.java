package io.balsa.http.handler;

import io.balsa.InternalApi;
import java.util.concurrent.atomic.AtomicLong;

/** Memory that the requests or the tunnels of a node share. Thread-safe. */
@InternalApi
public final class SharedBytes {
    private final long limit;
    private final AtomicLong taken = new AtomicLong();

    public SharedBytes(long limit) {
        this.limit = limit;
    }

    public long limit() {
        return limit;
    }

    /**
     * Takes bytes if there is room. While no other request has any, there is room for any number.
     *
     * @param had the bytes that the caller has taken for the same thing before
     */
    public boolean tryTake(long bytes, long had) {
        long all = taken.addAndGet(bytes);
        boolean room = all <= limit || all == had + bytes;
        if (!room) {
            release(bytes);
        }
        return room;
    }

    /** Takes bytes that are in memory already. */
    public void take(long bytes) {
        taken.addAndGet(bytes);
    }

    public void release(long bytes) {
        taken.addAndGet(-bytes);
    }

    public boolean isFull() {
        return taken.get() >= limit;
    }
}
