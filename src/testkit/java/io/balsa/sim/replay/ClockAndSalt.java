package io.balsa.sim.replay;

import org.apache.pekko.annotation.InternalApi;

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

    private static volatile long aheadMillis;

    private ClockAndSalt() {}

    public static void set(long ahead, long salt, boolean ascending) {
        aheadMillis = ahead;
        SALT32L = salt;
        REVERSE = ascending;
    }

    /** Replaces the method of {@link System}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + aheadMillis;
    }

    /** Replaces the method of {@code jdk.internal.misc.VM}, from which {@code java.time} has its clock. */
    public static long getNanoTimeAdjustment(long offsetSeconds) {
        return (currentTimeMillis() - offsetSeconds * 1000) * 1_000_000;
    }
}
