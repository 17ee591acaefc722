package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Local.Tick;
import io.balsa.protocol.RaftMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A timer that fires when its {@link Pace} says so. Each tick starts the timer for the next, so ticks cannot queue up
 * in a mailbox, as those of a periodic timer would on a starved node.
 */
@InternalApi
public final class Ticker {

    /** Pekko's scheduler refuses timers of many weeks. */
    private static final long LONGEST_TIMER = Duration.ofDays(1).toNanos();

    private final TimerScheduler<RaftMessage> timers;
    private final Tick tick;
    private final Timing timing;
    private final LongSupplier nanos;
    private Optional<Pace> pace = Optional.empty();

    /** @param tick the key and the message of the timer: {@code HEARTBEAT} or {@code HELLO} */
    public Ticker(TimerScheduler<RaftMessage> timers, Tick tick, Timing timing, LongSupplier nanos) {
        this.timers = timers;
        this.tick = tick;
        this.timing = timing;
        this.nanos = nanos;
    }

    public void start(Supplier<Pace.Strain> strain) {
        pace = Optional.of(new Pace(timing, tick, strain, nanos.getAsLong()));
        arm();
    }

    public void stop() {
        pace = Optional.empty();
        timers.cancel(tick);
    }

    /** Call it at the end of each tick; see {@link Pace#done}. */
    public void done(long untilWork) {
        pace.orElseThrow().done(nanos.getAsLong(), untilWork);
        arm();
    }

    /** See {@link Pace#hasten}. A timer that is stopped stays so. */
    public void hasten() {
        if (pace.isPresent() && pace.get().hasten(nanos.getAsLong())) {
            arm();
        }
    }

    public boolean isResting() {
        return pace.isPresent() && pace.get().isResting();
    }

    /** Returns the length of the present interval or rest in nanoseconds; 0 if the timer is stopped. */
    public long span() {
        return pace.map(Pace::span).orElse(0L);
    }

    private void arm() {
        long wait = pace.orElseThrow().untilDue(nanos.getAsLong());
        if (wait == Pace.NEVER) {
            timers.cancel(tick);
        } else {
            timers.startSingleTimer(tick, tick, Duration.ofNanos(Math.min(wait, LONGEST_TIMER)));
        }
    }
}
