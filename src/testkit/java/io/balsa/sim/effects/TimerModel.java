package io.balsa.sim.effects;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.DateStamp;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.effect.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The timers that must fire. The end of a watched session is one that is due at once. */
final class TimerModel {
    /** Replicas must agree on the order of timers that are due together, so it is fixed. */
    private static final Comparator<Timer> ORDER = Comparator.comparingLong(Timer::due)
            .thenComparingLong(Timer::date)
            .thenComparing(timer -> timer.session() == 0)
            .thenComparingInt(timer -> timer.key().length())
            .thenComparing(Timer::key);

    private final List<Timer> running = new ArrayList<>();

    /** The date minus the log time, and the date that was reached before the last stamp. */
    private long offset;

    private long reached;

    /**
     * @param session the one that has ended; 0 for a timer with a key
     * @param input what its handler gets; empty when an upgrade may have changed that
     * @param date -1 for a timer in log time
     */
    private record Timer(long due, long session, String key, Optional<String> input, long date) {
        Timer(long due, long session, String key, Optional<String> input) {
            this(due, session, key, input, -1);
        }

        @Override
        public String toString() {
            return (session == 0 ? "the timer \"" + key + "\"" : "the end of session " + session) + ", due at " + due;
        }
    }

    void carryOut(Origin entry, HandlerCall call) {
        for (Action action : call.actions()) {
            if (action instanceof Action.StartTimer start) {
                cancel(start.key());
                running.add(
                        new Timer(entry.time() + start.delay(), 0, start.key(), Optional.of((String) start.timer())));
            } else if (action instanceof Action.StartTimerAt start) {
                cancel(start.key());
                Optional<String> input = Optional.of((String) start.timer());
                running.add(
                        start.date() <= call.date()
                                ? new Timer(entry.time() + 1, 0, start.key(), input)
                                : new Timer(start.date() - offset, 0, start.key(), input, start.date()));
            } else if (action instanceof Action.CancelTimer cancel) {
                cancel(cancel.key());
            }
        }
    }

    /** Moves the timers for dates to the log time at which the new date reaches them. */
    void onStamp(long time, DateStamp stamp) {
        reached = Math.max(reached, time + offset);
        offset = Math.max(stamp.earliest(), Math.min(time + offset, stamp.latest())) - time;
        running.replaceAll(timer -> {
            long due = timer.date() <= reached ? Math.min(time, timer.date() - offset) : timer.date() - offset;
            return timer.date() < 0 ? timer : new Timer(Math.max(0, due), 0, timer.key(), timer.input(), timer.date());
        });
    }

    private void cancel(String key) {
        running.removeIf(timer -> timer.session() == 0 && timer.key().equals(key));
    }

    void sessionEnded(Origin entry) {
        running.add(new Timer(entry.time(), entry.session(), "", Optional.empty()));
    }

    void forgetRecords() {
        running.replaceAll(
                timer -> new Timer(timer.due(), timer.session(), timer.key(), Optional.empty(), timer.date()));
    }

    /** Checks that this call is that of the next timer, and returns when that was due. */
    long fire(Origin entry, HandlerCall call) {
        Optional<Timer> next = running.stream().min(ORDER);
        Timer fired = next.filter(timer -> timer.due() <= entry.time())
                .filter(timer -> call.origin().equals(new Origin(entry.index(), entry.time(), timer.session())))
                .filter(timer -> timer.input().orElse(call.input()).equals(call.input()))
                .orElseThrow(() -> new Violation(
                        "Only a running timer fires, once and never early",
                        call + " has run, but next is "
                                + next.map(Timer::toString).orElse("none")));
        running.remove(fired);
        return fired.due();
    }

    void requireNoneDue(long index, long time) {
        for (Timer timer : running) {
            if (timer.due() <= time) {
                throw new Violation(
                        "A timer fires at the first entry that has reached its time",
                        "index " + index + " has the time " + time + ", and nothing has run for " + timer);
            }
        }
    }
}
