package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The pause before a repeat. It doubles with each failure in a row, and is shortened by a random part of up to a half,
 * so that clients that have failed together do not come back together.
 *
 * <p>The random part is drawn from the nanoseconds of the caller's clock. They differ between real processes, and are
 * the same in each run of a simulation.
 */
@InternalApi
public record Backoff(Duration first, Duration longest) {
    private static final int MOST_DOUBLINGS = 16;

    public static Backoff ofMillis(long first, long longest) {
        return new Backoff(Duration.ofMillis(first), Duration.ofMillis(longest));
    }

    /**
     * Returns the pause in nanoseconds.
     *
     * @param failures how many attempts have failed in a row, from 1 on
     */
    public long nanos(int failures, long now) {
        int doublings = Math.max(0, Math.min(failures - 1, MOST_DOUBLINGS));
        return jittered(Math.min(first.toNanos() << doublings, longest.toNanos()), now);
    }

    /** Returns the same pause as a duration. */
    public Duration after(int failures, long now) {
        return Duration.ofNanos(nanos(failures, now));
    }

    /** Returns between the half and the whole of a time. */
    public static long jittered(long time, long now) {
        return time - new SplittableRandom(now).nextLong(time / 2 + 1);
    }
}
