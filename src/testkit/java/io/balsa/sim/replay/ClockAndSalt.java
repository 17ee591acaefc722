package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clock and the salt of the second JVM. The members have the names of those in the JDK that they replace. The JDK
 * itself uses this class, so it is on the boot class path there, and must use no other class of Balsa.
 */
@InternalApi
public final class ClockAndSalt {
    /** Replaces the field of {@code java.util.ImmutableCollections}. */
    public static long SALT32L;

    /** Replaces the field of {@code java.util.ImmutableCollections}. */
    public static boolean REVERSE;

    private static final AtomicLong AHEAD_MILLIS = new AtomicLong();
    private static volatile long jumpMillis;

    private ClockAndSalt() {}

    /**
     * @param ahead in ms; with a negative one the clock begins at 1970
     * @param jump how far the clock jumps ahead after each reading, in ms
     */
    public static void set(long ahead, long jump, long salt, boolean ascending) {
        AHEAD_MILLIS.set(ahead < 0 ? -System.currentTimeMillis() : ahead);
        jumpMillis = jump;
        SALT32L = salt;
        REVERSE = ascending;
    }

    /** Replaces the method of {@link System}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + AHEAD_MILLIS.getAndAdd(jumpMillis);
    }

    /** Replaces the method of {@link System}. */
    public static long nanoTime() {
        return System.nanoTime() + AHEAD_MILLIS.getAndAdd(jumpMillis) * 1_000_000;
    }

    /** Replaces the method of {@code jdk.internal.misc.VM}, from which {@code java.time} has its clock. */
    public static long getNanoTimeAdjustment(long offsetSeconds) {
        return (currentTimeMillis() - offsetSeconds * 1000) * 1_000_000;
    }
}
