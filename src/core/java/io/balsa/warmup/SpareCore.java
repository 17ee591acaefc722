package io.balsa.warmup;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Finds out whether this process can have a core for extra work, despite its CPU limit and other processes. */
final class SpareCore {
    /** Three periods of a CPU limit, so that the limit takes effect. */
    private static final long TRIAL = Duration.ofMillis(300).toNanos();

    /** If this much time lies between two readings of the clock, the thread has not run meanwhile. */
    private static final long GAP = Duration.ofMillis(1).toNanos();

    private static final long MOST_LOST = TRIAL / 5;

    private SpareCore() {}

    /**
     * Keeps this thread busy for a moment, and returns whether it ran for four fifths of that time. Gives up as soon as
     * it has lost more.
     *
     * @param clock nanoseconds
     */
    static boolean exists(LongSupplier clock) {
        long start = clock.getAsLong();
        long last = start;
        long lost = 0;
        while (last - start < TRIAL && lost <= MOST_LOST) {
            long now = clock.getAsLong();
            lost += now - last > GAP ? now - last : 0;
            last = now;
        }
        return lost <= MOST_LOST;
    }
}
