package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Local.Tick;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Says when periodic work is next due: heartbeats, hello messages or pulses (decision 14). All times are nanoseconds.
 *
 * <ul>
 *   <li>The work is due at its configured interval.
 *   <li>On a strained node, the interval grows to the delay of messages. Periodic messages are most of a node's work at
 *       a low load, and at the full rate they would queue up without limit, ahead of commands.
 *   <li>A server that has no work rests until its next deadline, or until a message may have brought some.
 * </ul>
 */
@InternalApi
public final class Pace {

    /** The time until the next work, if only a message can bring any. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * The longest interval, in configured minimum election timeouts. A measured delay at most halves in that time, so
     * the timeouts of the receivers stay above the interval.
     */
    private static final int SLOWEST = 2;

    /** The longest interval, in configured ones, for receivers that may not have been told the delay yet. */
    private static final int SLOWEST_UNANNOUNCED = 4;

    private final Timing timing;
    private final Tick work;
    private final long configured;
    private final Supplier<Strain> strain;
    private long since;
    private long span;
    private boolean isResting;

    /**
     * What slows a pace down.
     *
     * @param delay the delay of messages while the node is short of CPU or has many shards awake; otherwise 0
     * @param isAnnounced whether all receivers rely on pulses, each of which tells them that delay
     * @param renewsLease whether the work renews a lease, which does not grow with the delay
     */
    public record Strain(long delay, boolean isAnnounced, boolean renewsLease) {}

    /**
     * The first work is due after the configured interval.
     *
     * @param work {@code HELLO}, or {@code HEARTBEAT} for heartbeats and pulses
     */
    public Pace(Timing timing, Tick work, Supplier<Strain> strain, long now) {
        this.timing = timing;
        this.work = work;
        this.configured = (work == Tick.HELLO ? timing.hello() : timing.heartbeat()).toNanos();
        this.strain = strain;
        this.since = now;
        this.span = this.configured;
    }

    /** Returns the time until the next work is due: 0 if it is, and {@link #NEVER} if only a message can bring any. */
    public long untilDue(long now) {
        return span == NEVER ? NEVER : Math.max(0, span - (now - since));
    }

    /**
     * Notes that the work has been done. The next interval counts from when this work was due, so that the time which
     * it has spent in a mailbox does not add to it. Work that was very late still leaves a pause for other messages.
     *
     * @param untilWork the time for which there is nothing to do, unless a message comes; 0 if there is
     */
    public void done(long now, long untilWork) {
        long late = Math.max(now - since, span) - span;
        isResting = untilWork > configured;
        span = isResting ? untilWork : interval();
        since = isResting ? now : now - Math.min(late, span - configured / 2);
    }

    /**
     * Ends a rest, and shortens an interval whose strain has eased. Call it after a message that may have brought work.
     *
     * @return whether the next work is now due earlier
     */
    public boolean hasten(long now) {
        if (span == configured) {
            return false; // the common case, and this runs for every message
        }
        long before = untilDue(now);
        long interval = interval();
        if (interval >= span && !isResting) {
            return false;
        }
        long left = Math.min(before, Math.max(interval - (now - since), isResting ? configured : 0));
        isResting = false;
        since = now + left - interval;
        span = interval;
        return left < before;
    }

    /**
     * Whether a periodic timer may drive the work. Its ticks queue up between the messages of a burst, so heartbeats go
     * on while the server works through it. On a starved node they would fill the mailbox, so that ends when the delay
     * has lengthened the timeouts.
     */
    public boolean isSteady() {
        return span == configured && strain.get().delay() <= ElectionTimeout.harmlessDelay(timing);
    }

    public boolean isResting() {
        return isResting;
    }

    /** Returns the length of the present interval or rest. */
    public long span() {
        return span;
    }

    /** A hello tick repeats messages and reads. No election waits for it, so it follows the delay without a limit. */
    private long interval() {
        Strain load = strain.get();
        if (load.renewsLease()) {
            return configured;
        } else if (work == Tick.HELLO) {
            return load.isAnnounced() ? configured * (1 + load.delay() / configured) : configured;
        }
        return heartbeatInterval(
                timing, load.isAnnounced() ? load.delay() : Math.min(load.delay(), SLOWEST_UNANNOUNCED * configured));
    }

    /**
     * Rounds a delay up to whole configured intervals. The result stays within half of the {@link ElectionTimeout}, so
     * a heartbeat that is late by that delay still comes in time.
     */
    private static long heartbeatInterval(Timing timing, long delay) {
        long configured = timing.heartbeat().toNanos();
        long wanted =
                Math.min(delay + configured - 1, SLOWEST * timing.electionMin().toNanos());
        long allowed = ElectionTimeout.forDelay(timing, delay).min().toNanos() / 2;
        return configured * Math.max(1, Math.min(wanted, allowed) / configured);
    }

    /**
     * Returns the silence after which a heartbeat is late, if its leader announces this delay. That allows for the
     * longer interval, but still warns before the election timeout.
     */
    public static Duration lateAfter(Timing timing, long delay) {
        Duration allowed =
                timing.lateAfter().plusNanos(heartbeatInterval(timing, delay)).minus(timing.heartbeat());
        Duration latest =
                ElectionTimeout.forDelay(timing, delay).min().multipliedBy(4).dividedBy(5);
        return allowed.compareTo(latest) < 0 ? allowed : latest;
    }
}
