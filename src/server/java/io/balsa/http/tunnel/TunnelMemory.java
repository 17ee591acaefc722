package io.balsa.http.tunnel;

import io.balsa.http.handler.SharedBytes;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that the unanswered requests of one tunnel have. They take it from what all tunnels share, but at most a
 * quarter of that. Queries that wait have memory of their own, because they keep it for long. Thread-safe.
 */
final class TunnelMemory {
    /** The memory of a request besides its bytes. */
    private static final int OVERHEAD = 512;

    /**
     * A request with at most this many bytes may be admitted beyond the limit. A renewal, which must get through, is
     * that small.
     */
    static final int SMALL = 512;

    private static final int ALWAYS_ADMITTED = 4;

    /**
     * The number of slots beyond the limit for renewals and releases. Other small requests get only the first
     * {@link #ALWAYS_ADMITTED} of them.
     */
    private static final int WITH_URGENT = 8;

    private static final int SHARES = 4;

    private final SharedBytes shared;
    private final AtomicLong own = new AtomicLong();
    private final AtomicInteger beyondLimit = new AtomicInteger();

    TunnelMemory(SharedBytes shared) {
        this.shared = shared;
    }

    static long cost(int bytes) {
        return (long) bytes + OVERHEAD;
    }

    /**
     * Takes more bytes for a request, if there is room. A request that is alone may have any size.
     *
     * @param had the bytes that this request has taken before
     */
    boolean tryTake(long bytes, long had) {
        long others = own.get() - had;
        boolean room = (others == 0 || others + had + bytes <= shared.limit() / SHARES) && shared.tryTake(bytes, had);
        own.addAndGet(room ? bytes : 0);
        return room;
    }

    void release(long bytes) {
        own.addAndGet(-bytes);
        shared.release(bytes);
    }

    /** Takes one of the few slots that small requests have when there is no room. */
    boolean tryTakeReserve(boolean urgent) {
        int slots = urgent ? WITH_URGENT : ALWAYS_ADMITTED;
        return beyondLimit.getAndUpdate(taken -> taken < slots ? taken + 1 : taken) < slots;
    }

    void releaseReserve() {
        beyondLimit.decrementAndGet();
    }
}
