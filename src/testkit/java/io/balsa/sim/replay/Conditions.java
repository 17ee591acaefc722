package io.balsa.sim.replay;

import java.io.Serializable;
import java.time.Duration;
import java.util.Iterator;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.stream.IntStream;

/**
 * What may differ between the JVMs of a cluster, and can be set in the second JVM.
 *
 * @param aheadMillis how far the clock is ahead; negative for one that begins at 1970
 * @param jumpMillis how far it jumps ahead after each reading, which shows in a machine that measures a duration
 * @param salt 32 bits that say where in its table the iteration of a {@code Set.of} or {@code Map.of} begins
 * @param ascending whether the iteration goes up from there
 */
record Conditions(Locale locale, String zone, long aheadMillis, long jumpMillis, long salt, boolean ascending)
        implements Serializable {
    /** Changes the year, the month, the day, the day of the week, and each part of the time. */
    private static final Duration AHEAD = Duration.parse("P400DT7H31M13.123S");

    private static final Duration JUMP = Duration.parse("P1DT1H1M1.001S");

    private static final int PROBE_BITS = 16;

    /** Returns the conditions of this JVM. Its salt shows in the order of a large set whose slots are known. */
    static Conditions here() {
        int slots = 1 << PROBE_BITS;
        Integer[] even =
                IntStream.range(0, slots / 2).mapToObj(half -> 2 * half).toArray(Integer[]::new);
        Iterator<Integer> order = Set.of(even).iterator();
        int first = order.next();
        boolean ascending = Math.floorMod(order.next() - first, slots) == 2;
        long start = Math.floorMod(ascending ? first - 1 : first + 1, slots);
        return new Conditions(
                Locale.getDefault(),
                TimeZone.getDefault().getID(),
                0,
                0,
                start << (Integer.SIZE - PROBE_BITS),
                ascending);
    }

    /**
     * Returns other conditions. Even rounds have a dotless i, a decimal comma, each set in the opposite order, and a
     * clock that is ahead and jumps. Odd rounds have other digits, any order, and a clock in the past.
     */
    Conditions other(int round) {
        long ahead = AHEAD.toMillis() * (1 + round % 20);
        if (round % 2 == 0) {
            return new Conditions(
                    Locale.forLanguageTag("tr-TR"), "Pacific/Chatham", ahead, JUMP.toMillis(), salt, !ascending);
        }
        SplittableRandom random = new SplittableRandom(round);
        Locale arabic = Locale.forLanguageTag("ar-EG-u-nu-arab");
        return new Conditions(
                arabic, "America/St_Johns", -1, 0, random.nextLong(1L << Integer.SIZE), random.nextBoolean());
    }

    /** Returns these conditions, with the one that a cause names taken from others. */
    Conditions with(Cause cause, Conditions other) {
        return new Conditions(
                cause == Cause.LOCALE ? other.locale : locale,
                cause == Cause.TIME_ZONE ? other.zone : zone,
                cause == Cause.CLOCK ? other.aheadMillis : aheadMillis,
                cause == Cause.CLOCK ? other.jumpMillis : jumpMillis,
                cause == Cause.SALT ? other.salt : salt,
                cause == Cause.SALT ? other.ascending : ascending);
    }

    /** Changes this JVM, which must be the second one. */
    void establish() {
        Locale.setDefault(locale);
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        ClockAndSalt.set(aheadMillis, jumpMillis, salt, ascending);
    }
}
