package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.protocol.Local.Tick;
import io.balsa.protocol.RaftMessage;
import java.time.Duration;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** A periodic timer of a server. In a shard it rests while there is no work. */
@InternalApi
public final class Ticker {

    /** The time until the next work, if only a message can bring any. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Pekko's scheduler refuses timers of many weeks. */
    private static final long LONGEST_TIMER = Duration.ofDays(1).toNanos();

    private final TimerScheduler<RaftMessage> timers;
    private final Tick tick;
    private final Duration interval;
    private boolean resting;
    private int skipped;

    Ticker(TimerScheduler<RaftMessage> timers, Tick tick, Duration interval) {
        this.timers = timers;
        this.tick = tick;
        this.interval = interval;
    }

    public void start() {
        resting = false;
        timers.startTimerWithFixedDelay(tick, tick, interval);
    }

    /** Drops the ticks that wait in the mailbox, and begins the interval anew. Call it during a tick. */
    public void dropQueued() {
        if (!resting) {
            start();
        }
    }

    public void stop() {
        resting = false;
        timers.cancel(tick);
    }

    public boolean isResting() {
        return resting;
    }

    /** Returns true for all but one in so many ticks, but for no longer than these nanoseconds in a row. */
    public boolean skips(int oneIn, long nanos) {
        skipped = skipped + 1 < oneIn && (skipped + 1) * interval.toNanos() <= nanos ? skipped + 1 : 0;
        if (skipped > 0) {
            resume();
        }
        return skipped > 0;
    }

    /** Ends a rest. A timer that is stopped stays so. */
    public void resume() {
        if (resting) {
            start();
        }
    }

    /** Leaves out the ticks of the next nanoseconds, in which there is no work. Call it at the end of a tick. */
    public void restFor(long nanos) {
        if (nanos <= interval.toNanos()) {
            resume();
            return;
        }
        resting = true;
        if (nanos == NEVER) {
            timers.cancel(tick);
        } else {
            timers.startSingleTimer(tick, tick, Duration.ofNanos(Math.min(nanos, LONGEST_TIMER)));
        }
    }
}
