package io.balsa.machine;

import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Gives {@link QueriesAwaitingChange} its ticks, only while queries wait. */
final class WaitingTimer {
    private final TimerScheduler<Applier.Command> timers;
    private boolean running;

    WaitingTimer(TimerScheduler<Applier.Command> timers) {
        this.timers = timers;
    }

    /** The timer has a fixed rate, because a delay of each tick would add up to seconds in a long wait. */
    void runWhile(boolean wanted) {
        if (wanted == running) {
            return;
        }
        running = wanted;
        if (running) {
            timers.startTimerAtFixedRate(Applier.Tick.WAITING_QUERIES, QueriesAwaitingChange.TICK);
        } else {
            timers.cancel(Applier.Tick.WAITING_QUERIES);
        }
    }
}
