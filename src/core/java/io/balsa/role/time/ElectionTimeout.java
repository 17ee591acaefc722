package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import java.time.Duration;

/**
 * The bounds of the election timeout in force: the configured ones, stretched until the timeout is well above the delay
 * of messages (§5.6, broadcastTime ≪ electionTimeout).
 *
 * <p>Only liveness depends on these bounds. Leases count with the configured minimum, which they never fall below.
 */
@InternalApi
public record ElectionTimeout(Duration min, Duration max) {
    /** The minimum election timeout is at least this many times the delay of messages. */
    private static final int DELAYS = 3;

    /**
     * The largest factor by which the configured timeout is stretched. With the default settings it gives 16 to 32 s.
     */
    private static final int MOST = 32;

    /** The timeout for messages that are delayed by up to this many nanoseconds. */
    public static ElectionTimeout forDelay(Timing timing, long delay) {
        double factor = Math.min((double) delay / harmlessDelay(timing), MOST);
        return factor <= 1
                ? new ElectionTimeout(timing.electionMin(), timing.electionMax())
                : new ElectionTimeout(times(timing.electionMin(), factor), times(timing.electionMax(), factor));
    }

    /** The longest delay, in nanoseconds, for which the configured timeout is enough. */
    public static long harmlessDelay(Timing timing) {
        return timing.electionMin().toNanos() / DELAYS;
    }

    /** The delay, in nanoseconds, above which the timeout grows no more. */
    public static long longestDelay(Timing timing) {
        return harmlessDelay(timing) * MOST;
    }

    private static Duration times(Duration span, double factor) {
        return Duration.ofNanos(Math.round((double) span.toNanos() * factor));
    }
}
