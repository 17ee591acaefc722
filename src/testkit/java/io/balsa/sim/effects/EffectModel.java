package io.balsa.sim.effects;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.sim.replay.Step;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * Follows the steps of one machine in their order, and throws a {@link Violation} at the first one that breaks a rule.
 * It knows no quota, no skipped entry, no restore and no limit of size, because a user's seed reaches none.
 */
final class EffectModel {
    private final LongUnaryOperator timeAt;
    private final EventCounts counts;
    private final TimerModel timers = new TimerModel();
    private final StashModel stash = new StashModel();
    private final EventModel events = new EventModel();
    private final Set<Long> watched = new HashSet<>();
    private long stampedAt;

    /** @param timeAt gives the time of the entry at an index */
    EffectModel(LongUnaryOperator timeAt, EventCounts counts) {
        this.timeAt = timeAt;
        this.counts = counts;
    }

    /** @param reply to a command or a query */
    void follow(Step step, List<HandlerCall> calls, byte[] reply) {
        boolean beginsEntry = step.kind() == Step.Kind.END_OF_SESSION
                || step.kind() == Step.Kind.EXPIRY
                || step.kind() == Step.Kind.DATE;
        if (step.index() != stampedAt || !beginsEntry) { // a stamp can make a timer due in the past
            reach(beginsEntry ? step.index() - 1 : step.index());
        }
        Origin entry = new Origin(step.index(), timeAt.applyAsLong(step.index()), step.session());
        switch (step.kind()) {
            case COMMAND -> onCommand(entry, EffectRequest.decode(step.bytes()), calls, reply);
            case QUERY -> EffectRequest.decode(step.bytes()).ifPresent(query -> onQuery(entry, query, reply));
            case END_OF_SESSION -> onEndOfSession(entry, calls);
            case EXPIRY -> onExpiry(entry, calls);
            case DATE -> {
                stampedAt = step.index();
                timers.onStamp(entry.time(), step.stamp());
            }
            case UPGRADE -> timers.forgetRecords();
            case START -> {}
        }
    }

    /** All that is due at the entry of this index has been done. */
    void reach(long index) {
        timers.requireNoneDue(index, timeAt.applyAsLong(index));
        stash.expire(timeAt.applyAsLong(index));
    }

    private void onCommand(Origin entry, Optional<EffectRequest> own, List<HandlerCall> calls, byte[] reply) {
        if (own.isPresent() && own.get() instanceof EffectRequest.Release release) {
            release.tickets().forEach(stash::release);
        } else if (own.isPresent() && own.get() instanceof EffectRequest.Abandon abandon) {
            stash.abandon(abandon.indexes(), entry.time());
        } else if (own.isPresent() && calls.isEmpty()) {
            events.onCommand(entry.index(), own.get(), reply);
        } else if (calls.isEmpty() || !calls.get(0).origin().equals(entry)) {
            throw new Violation("A command runs at its entry", "at " + entry + ", these have run: " + calls);
        } else {
            HandlerCall call = calls.get(0);
            if (call.watches() && !call.reply().isEmpty()) {
                watched.add(entry.session());
            }
            counts.add("waiters", stash.firstRun(call, reply) ? 1 : 0);
            carryOut(entry, call);
            followDue(entry, calls.subList(1, calls.size()));
        }
    }

    private void onQuery(Origin entry, EffectRequest query, byte[] reply) {
        if (query instanceof EffectRequest.ReadAnswer read) {
            stash.checkAnswer(read.ticket(), entry, read.marked() ? CutShort.unmarked(reply) : reply);
        } else if (query instanceof EffectRequest.ReadEvents read) {
            events.checkPage(entry.index(), read, reply);
        }
    }

    private void onEndOfSession(Origin entry, List<HandlerCall> calls) {
        stash.sessionEnded(entry);
        if (watched.remove(entry.session())) {
            timers.sessionEnded(entry);
            onExpiry(entry, calls);
        } else {
            followDue(entry, calls);
        }
    }

    private void onExpiry(Origin entry, List<HandlerCall> calls) {
        followDue(entry, calls);
        reach(entry.index());
    }

    /** Follows the handlers that no client has asked for: those of timers, of sessions, and of stashed commands. */
    private void followDue(Origin entry, List<HandlerCall> calls) {
        for (HandlerCall call : calls) {
            if (call.kind() == HandlerCall.Kind.COMMAND) {
                runAgain(entry, call);
            } else {
                stash.requireWoken(entry);
                stash.expire(timers.fire(entry, call) - 1);
                stash.unstash(call, true);
                counts.add(call.kind() == HandlerCall.Kind.TIMER ? "timers" : "endedSessions", 1);
            }
            carryOut(entry, call);
        }
        stash.requireWoken(entry);
    }

    /** The version that has stashed a command may not have watched its session. */
    private void runAgain(Origin entry, HandlerCall call) {
        stash.runsAgain(entry, call);
        if (call.watches()) {
            watched.add(call.origin().session());
        }
    }

    private void carryOut(Origin entry, HandlerCall call) {
        timers.carryOut(entry, call);
        counts.add("events", events.emit(entry, call));
    }
}
