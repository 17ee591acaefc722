package io.balsa.monitor;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;

/** Notices that entries wait and none is applied: the state machine hangs, or the disks of a majority do. */
@InternalApi
public final class ApplyProgress {
    private static final Duration LONGEST_STALL = Duration.ofSeconds(10);

    /** The applied index at which entries were seen waiting, or -1; and when that was first seen, ns. */
    private long waitingAt = -1;

    private long waitingSince;

    /**
     * Returns how long the next entry has waited since an earlier call, if that is too long.
     *
     * @param now monotonic, ns
     */
    public Optional<Duration> stall(long lastIndex, long applied, long now) {
        boolean waiting = lastIndex > applied;
        if (!waiting || applied != waitingAt) {
            waitingAt = waiting ? applied : -1;
            waitingSince = now;
        }
        return Optional.of(Duration.ofNanos(now - waitingSince)).filter(stall -> stall.compareTo(LONGEST_STALL) >= 0);
    }
}
