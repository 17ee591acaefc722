package io.balsa.testkit;

import io.balsa.model.DateStamp;
import java.time.Instant;

/** The wall clock of the nodes of a test. It runs as the host's does, from a date that the test may choose. */
final class TestClock {
    /** The milliseconds by which a date is set ahead, because a leader reads the clocks of the others with a delay. */
    static final long MARGIN = 500;

    private volatile long offset;

    long millis() {
        return System.currentTimeMillis() + offset;
    }

    void set(long millis) {
        offset = millis - System.currentTimeMillis();
    }

    /**
     * Returns a date in milliseconds since 1970.
     *
     * @throws IllegalArgumentException when a state machine cannot get to it from the present one
     */
    static long checked(Instant date, Instant present) {
        if (date.isBefore(present) || date.isAfter(Instant.ofEpochMilli(DateStamp.LAST_DATE))) {
            throw new IllegalArgumentException("the date cannot be set to " + date
                    + ": it never goes back, so choose one from " + present + " to the year 9999");
        }
        return date.toEpochMilli();
    }
}
