package io.balsa.measure;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;

/** Notices that entries wait, and the index that should reach them stands still. Any thread may read it. */
@InternalApi
public final class StallTimer {
    private static final Duration LONGEST_STALL = Duration.ofSeconds(10);

    /** The index at which entries were seen waiting, or -1; and when that was first seen, ns. */
    private long waitingAt = -1;

    private long waitingSince;
    private volatile long waitedNanos;

    /**
     * Notes how far an index has come on its way to a goal. One thread at a time may call this.
     *
     * @param now monotonic, ns
     */
    public void update(long goal, long reached, long now) {
        boolean waiting = goal > reached;
        if (!waiting || reached != waitingAt) {
            waitingAt = waiting ? reached : -1;
            waitingSince = now;
        }
        waitedNanos = now - waitingSince;
    }

    /** Returns how long the next entry had waited at the last update, if that is too long. */
    public Optional<Duration> stall() {
        return Optional.of(Duration.ofNanos(waitedNanos)).filter(waited -> waited.compareTo(LONGEST_STALL) >= 0);
    }
}
