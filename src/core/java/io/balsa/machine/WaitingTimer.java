package io.balsa.machine;

import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Gives the queries their ticks, only while some wait or run. */
final class WaitingTimer {
    private final TimerScheduler<Applier.Command> timers;
    private final QueriesAwaitingApply queries;
    private boolean running;

    WaitingTimer(TimerScheduler<Applier.Command> timers, QueriesAwaitingApply queries) {
        this.timers = timers;
        this.queries = queries;
    }

    /** The timer has a fixed rate, because a delay of each tick would add up to seconds in a long wait. */
    void startIfNeeded() {
        if (!running && queries.hasWaiting()) {
            running = true;
            timers.startTimerAtFixedRate(Applier.Tick.WAITING_QUERIES, QueriesAwaitingChange.TICK);
        }
    }

    /** Only a tick stops the timer, so that short queries on disk do not start and stop it each. */
    void tick() {
        queries.tick();
        if (!queries.hasWaiting()) {
            running = false;
            timers.cancel(Applier.Tick.WAITING_QUERIES);
        }
    }
}
