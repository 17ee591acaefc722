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

/** A timer that fires when its {@link Pace} says so. */
@InternalApi
public final class Ticker {

    /** Pekko's scheduler refuses timers of many weeks. */
    private static final long LONGEST_TIMER = Duration.ofDays(1).toNanos();

    private final TimerScheduler<RaftMessage> timers;
    private final Tick tick;
    private final Timing timing;
    private final LongSupplier nanos;
    private Optional<Pace> pace = Optional.empty();
    private boolean isPeriodic;

    Ticker(TimerScheduler<RaftMessage> timers, Tick tick, Timing timing, LongSupplier nanos) {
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
        Pace next = pace.orElseThrow();
        next.done(nanos.getAsLong(), untilWork);
        if (!next.isSteady()) {
            arm();
        } else if (!isPeriodic) {
            isPeriodic = true;
            timers.startTimerWithFixedDelay(tick, tick, Duration.ofNanos(next.span()));
        }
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

    /** Returns the present interval; zero while the timer rests or is stopped. */
    public Duration interval() {
        return Duration.ofNanos(pace.isEmpty() || isResting() ? 0 : pace.get().span());
    }

    /** Starts the timer for one tick, and so discards those that wait in the mailbox. */
    private void arm() {
        isPeriodic = false;
        long wait = pace.orElseThrow().untilDue(nanos.getAsLong());
        if (wait == Pace.NEVER) {
            timers.cancel(tick);
        } else {
            timers.startSingleTimer(tick, tick, Duration.ofNanos(Math.min(wait, LONGEST_TIMER)));
        }
    }
}
