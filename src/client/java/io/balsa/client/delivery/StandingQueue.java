package io.balsa.client.delivery;

import java.time.Duration;

/**
 * Notices that a program keeps making more calls than the cluster answers: for a second, calls have run out of time in
 * the client's queue while others were answered. Each call would then wait for nearly its whole timeout, hold its
 * memory for as long, and be late after the smallest delay. So the client keeps such a queue short.
 */
final class StandingQueue {
    private static final long WINDOW = Duration.ofSeconds(1).toNanos();

    private long answeredAt = Long.MIN_VALUE;
    private long firstDropAt = Long.MIN_VALUE;
    private long lastDropAt = Long.MIN_VALUE;

    void onAnswered(long now) {
        answeredAt = now;
    }

    /**
     * Notes that calls have run out of time in the queue. That counts only while others are answered. Without answers
     * it shows an outage, and later calls should wait, because the outage may end in time for them.
     */
    void onDropped(long now) {
        if (now < answeredAt + WINDOW) {
            firstDropAt = now < lastDropAt + WINDOW ? firstDropAt : now;
            lastDropAt = now;
        }
    }

    boolean isStanding(long now) {
        return now < lastDropAt + WINDOW && lastDropAt - firstDropAt >= WINDOW;
    }
}
