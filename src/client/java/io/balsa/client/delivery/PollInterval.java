package io.balsa.client.delivery;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * The time until a client checks its open requests again. Requests that succeed never wait for a check, so the client
 * checks only when a request may have failed: a process may have a thousand clients, and each check costs time.
 */
@InternalApi
public final class PollInterval {
    /** The shortest interval, in which a server may be asked for the leader again. */
    public static final Duration SHORTEST = Duration.ofMillis(20);

    /** Number of short intervals before they become longer. Most elections take less time. */
    private static final int SHORT_INTERVALS = 10;

    private static final int MOST_DOUBLINGS = 3;

    private int checksWithoutLeader;
    private boolean longInterval;

    /** Returns whether the current interval is long because all requests were in time. */
    boolean isLong() {
        return longInterval;
    }

    /**
     * Returns the interval while a leader is known.
     *
     * @param untilThen the nanoseconds until a request may be late
     */
    Duration withLeader(long untilThen) {
        checksWithoutLeader = 0;
        longInterval = untilThen > SHORTEST.toNanos();
        return longInterval ? Duration.ofNanos(untilThen) : SHORTEST;
    }

    /**
     * Returns the interval while no leader is known.
     *
     * @param untilThen the nanoseconds until a request must be ended
     */
    Duration withoutLeader(long untilThen) {
        checksWithoutLeader++;
        longInterval = false;
        int doublings = Math.min(Math.max(checksWithoutLeader - SHORT_INTERVALS, 0), MOST_DOUBLINGS);
        return Duration.ofNanos(Math.max(SHORTEST.toNanos(), Math.min(SHORTEST.toNanos() << doublings, untilThen)));
    }
}
