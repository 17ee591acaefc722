package io.balsa.measure;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** How late a timer of the node has fired. Any thread may add values and read them. */
@InternalApi
public final class TimerDelays {
    /** Longer than the tick of Pekko's scheduler by default, and than a thread waits on a machine that is just busy. */
    private static final Duration LATE = Duration.ofMillis(25);

    private static final Duration WINDOW = Duration.ofSeconds(15);

    /** With fewer timers, a single pause would look like a shortage. */
    private static final int ENOUGH = 25;

    /** From this share of late timers on, the node is short of CPU. */
    private static final int SHORTAGE_PERCENT = 20;

    private final LongAdder fired = new LongAdder();
    private final LongAdder late = new LongAdder();
    private final RecentStats delays = new RecentStats(WINDOW);

    /** 100 for each timer that was late, and 0 for each other. */
    private final RecentStats percents = new RecentStats(WINDOW);

    /**
     * @param now monotonic time in nanoseconds
     * @param delay in nanoseconds
     */
    public void fired(long now, long delay) {
        boolean isLate = delay > LATE.toNanos();
        fired.increment();
        late.add(isLate ? 1 : 0);
        delays.add(now, delay);
        percents.add(now, isLate ? 100 : 0);
    }

    /** Returns how many timers have fired since the start. */
    public long count() {
        return fired.sum();
    }

    /** Returns how many of them were late. */
    public long lateCount() {
        return late.sum();
    }

    /** Returns the percentage of late timers in the last 15 to 30 seconds, if it shows a shortage of processor time. */
    public Optional<Long> shortagePercent(long now) {
        Measures.Recent recent = percents.read(now);
        boolean isShort = recent.count() >= ENOUGH && recent.mean() >= SHORTAGE_PERCENT;
        return isShort ? Optional.of(recent.mean()) : Optional.empty();
    }

    public boolean showsShortage(long now) {
        return shortagePercent(now).isPresent();
    }

    /** Returns the longest delay in the same time. */
    public Duration longest(long now) {
        return Duration.ofNanos(delays.read(now).largest());
    }
}
