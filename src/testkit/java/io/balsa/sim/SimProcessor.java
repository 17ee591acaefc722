package io.balsa.sim;

import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The one processor that all actors of a slow process share. Each task waits for those before it and then takes some
 * time, so mailboxes back up. Under a quota the processor also stands still for three quarters of every period.
 */
final class SimProcessor {
    private final SplittableRandom random;
    private final long longestTask;
    private final long stop;
    private final long phase;
    private long busyUntil;

    /**
     * @param longestTask the longest time for one message or timer
     * @param stop how long the processor stands still in each period; zero without a quota
     * @param phase shifts the periods; processors with the same phase stand still together
     */
    SimProcessor(SplittableRandom random, Duration longestTask, Duration stop, long phase) {
        this.random = random;
        this.longestTask = longestTask.toNanos();
        this.stop = stop.toNanos();
        this.phase = phase;
    }

    /** Takes a task that is ready now, and returns the virtual time at which it is done. */
    long finish(long now) {
        busyUntil = Math.max(busyUntil, now) + (longestTask == 0 ? 0 : random.nextLong(longestTask));
        if (stop > 0) {
            busyUntil += Math.max(0, stop - Math.floorMod(busyUntil + phase, stop + stop / 3));
        }
        return busyUntil;
    }
}
