package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Lengthens the interval of heartbeats or pulses while a node is short of CPU and its messages are late. They are most
 * of its work at a low load. At the full rate they would queue up without limit, ahead of commands.
 *
 * <p>The interval is the delay of messages, rounded up to whole configured intervals. It stays within half of the
 * {@link ElectionTimeout}, so a heartbeat that is late by that delay still comes in time. It is measured by the clock,
 * because the ticks of such a node are late too.
 */
@InternalApi
public final class HeartbeatPace {
    /**
     * The longest interval, in configured minimum election timeouts. A measured delay at most halves in that time, so
     * the timeouts of the receivers stay above the interval.
     */
    private static final int SLOWEST = 2;

    /** The longest interval, in configured ones, for receivers that may not have been told the delay yet. */
    private static final int SLOWEST_UNANNOUNCED = 4;

    private final Timing timing;
    private Duration interval;
    private long sentAt;

    public HeartbeatPace(Timing timing) {
        this.timing = timing;
        this.interval = timing.heartbeat();
    }

    /**
     * Returns the silence after which a heartbeat is late, if its leader announces this delay in nanoseconds. That
     * allows for the longer interval, but still warns before the election timeout.
     */
    public static Duration lateAfter(Timing timing, long delay) {
        Duration allowed =
                timing.lateAfter().plus(longestInterval(timing, delay)).minus(timing.heartbeat());
        Duration latest =
                ElectionTimeout.forDelay(timing, delay).min().multipliedBy(4).dividedBy(5);
        return allowed.compareTo(latest) < 0 ? allowed : latest;
    }

    private static Duration longestInterval(Timing timing, long delay) {
        long heartbeat = timing.heartbeat().toNanos();
        long wanted =
                Math.min(delay + heartbeat - 1, SLOWEST * timing.electionMin().toNanos()) / heartbeat;
        long allowed = ElectionTimeout.forDelay(timing, delay).min().toNanos() / 2 / heartbeat;
        return Duration.ofNanos(heartbeat * Math.max(1, Math.min(wanted, allowed)));
    }

    /** Limits a delay for receivers whose timers depend on heartbeats. Only a pulse carries the delay that paces it. */
    public long withoutPulses(long delay) {
        return Math.min(delay, SLOWEST_UNANNOUNCED * timing.heartbeat().toNanos());
    }

    /** Returns how many configured intervals the present one lasts. */
    public int factor() {
        return Math.toIntExact(interval.toNanos() / timing.heartbeat().toNanos());
    }

    /**
     * Returns whether this tick sends nothing, because a later one is closer to the end of the interval. If the delay
     * has fallen meanwhile, as when a quick peer has returned, the interval ends earlier.
     */
    public boolean skips(long now, long delay) {
        if (factor() > 1) {
            interval = Collections.min(List.of(interval, longestInterval(timing, delay)));
        }
        return factor() > 1
                && now - sentAt < interval.toNanos() - timing.heartbeat().toNanos() / 2;
    }

    /**
     * Begins an interval, and returns its length.
     *
     * @param delay the delay of messages in nanoseconds, as the receivers are told; 0 for the configured interval
     */
    public Duration begin(long now, long delay) {
        sentAt = now;
        interval = longestInterval(timing, delay);
        return interval;
    }
}
