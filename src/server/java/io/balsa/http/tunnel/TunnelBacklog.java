package io.balsa.http.tunnel;

import io.balsa.http.handler.SharedBytes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The answers that a node has not yet written to its tunnels. While they have too many bytes, clients that have stopped
 * reading lose their tunnels, which loses no command. Thread-safe.
 */
final class TunnelBacklog {
    private static final long STALLED_AFTER = Duration.ofSeconds(1).toNanos();
    private static final long SWEEP_INTERVAL = Duration.ofMillis(100).toNanos();

    private final SharedBytes bytes;
    private final Set<TunnelOutbox> outboxes = ConcurrentHashMap.newKeySet();
    private final AtomicLong nextSweep = new AtomicLong(System.nanoTime());

    TunnelBacklog(long limit) {
        this.bytes = new SharedBytes(limit);
    }

    SharedBytes bytes() {
        return bytes;
    }

    void add(TunnelOutbox outbox) {
        outboxes.add(outbox);
    }

    void remove(TunnelOutbox outbox) {
        outboxes.remove(outbox);
    }

    /**
     * Returns whether there is still no room after the tunnels of stalled clients have been closed. The caller must not
     * hold the lock of an outbox.
     */
    boolean isFull() {
        if (!bytes.isFull()) {
            return false;
        }
        long now = System.nanoTime();
        long due = nextSweep.get();
        if (now - due >= 0 && nextSweep.compareAndSet(due, now + SWEEP_INTERVAL)) {
            outboxes.forEach(outbox -> outbox.abortIfUnreadSince(now - STALLED_AFTER));
        }
        return bytes.isFull();
    }
}
