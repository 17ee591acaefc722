package io.balsa.role.election;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Detects that a leader's disk has stalled: the disk has synced nothing for an election timeout although entries are
 * waiting. Another server should then lead. Commands still commit without this disk, but each of them waits for the
 * slowest of the other servers. A pause of the process is no stall: it is over when the leader notices it.
 *
 * <p>One detector serves all terms of a server, so that two servers that both stall do not keep passing the leadership
 * to each other: after each attempt the detector waits twice as long before it asks for another transfer. All moments
 * are nanoseconds on the server's own monotonic clock.
 */
@InternalApi
public final class StallDetector {
    private static final int MAX_DOUBLINGS = 6;

    private final long heartbeat;
    private final Supplier<Duration> timeout;
    private long syncedAt;
    private long tickedAt;
    private boolean wasIdle;
    private Optional<String> diskStall = Optional.empty();
    private int transferAttempts;
    private long transferAttemptedAt;

    /**
     * @param heartbeat the interval at which {@link #tick} should be called
     * @param timeout how long the disk may make no progress
     */
    public StallDetector(Duration heartbeat, Supplier<Duration> timeout) {
        this.heartbeat = heartbeat.toNanos();
        this.timeout = timeout;
    }

    /** This server has become leader. */
    public void elected(long now) {
        syncedAt = now;
        tickedAt = now;
        diskStall = Optional.empty();
    }

    /** The disk has synced entries, or there are none to sync. */
    public void synced(long now) {
        syncedAt = now;
        diskStall = Optional.empty();
    }

    /**
     * The heartbeat timer has fired.
     *
     * @param nothingToSync whether all entries are on disk
     */
    public void tick(long now, boolean nothingToSync) {
        long late = now - tickedAt - heartbeat;
        if (wasIdle) {
            syncedAt = Math.max(syncedAt, now - heartbeat); // the leader may have rested since that tick
        }
        tickedAt = now;
        wasIdle = nothingToSync;
        if (nothingToSync) {
            synced(now);
        } else if (now - syncedAt > timeout.get().toNanos() + Math.max(0, late)) {
            diskStall = Optional.of("its disk has synced nothing for " + (now - syncedAt) / 1_000_000 + " ms");
        }
    }

    /** The reason why another server should lead now; empty when this one should continue. */
    public Optional<String> reason(long now) {
        return isBackingOff(now) ? Optional.empty() : diskStall;
    }

    /** The leader has tried to transfer its leadership because of a stall, successfully or not. */
    void transferAttempted(long now) {
        transferAttempts = now - transferAttemptedAt > doubled(MAX_DOUBLINGS + 1) ? 1 : transferAttempts + 1;
        transferAttemptedAt = now;
    }

    private boolean isBackingOff(long now) {
        return transferAttempts > 0 && now - transferAttemptedAt < doubled(Math.min(transferAttempts, MAX_DOUBLINGS));
    }

    private long doubled(int times) {
        return timeout.get().toNanos() << times;
    }
}
