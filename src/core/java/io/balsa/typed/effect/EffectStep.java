package io.balsa.typed.effect;

import io.balsa.machine.DueHandlerException;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.SkipCause;
import io.balsa.threads.QueuedLogger;
import io.balsa.typed.effect.Action.StashCommand;
import io.balsa.typed.effect.BoundHandlers.Handled;
import io.balsa.typed.effect.Stash.Waiter;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/** Carries out what one entry of the log means for the effects, and calls the handlers that become due by that. */
final class EffectStep {
    private static final Logger LOG = QueuedLogger.of(EffectStep.class);

    /** How long timers wait before they look at the quota again. Replicas decide by these, so they must not change. */
    private static final long QUOTA_PAUSE = 1000;

    /** How long a timer that fails is put off, so that its handler can be fixed. */
    private static final long AFTER_SKIP = 24 * 3_600_000;

    /** When so many timers have fired, or have changed so many bytes, the others wait for the next entry. */
    private static final int TIMERS_AT_ONCE = 10_000;

    private static final long BYTES_AT_ONCE = 16 << 20;

    private final BoundHandlers handlers;
    private final EffectSummary summary;
    private final Origin entry;
    private final HostFacts host;
    private final long date;
    private final CountedPairs pairs;
    private final MachineTimers timers;
    private final Stash stash;
    private final EventLog events;

    /** The keys whose commands will run again. */
    private final Deque<byte[]> unstashed = new ArrayDeque<>();

    private int fired;

    /** What the host says about the timers that are due at an entry. */
    enum Turn {
        FIRE,
        /** An operator has skipped the entry, and the log says what has failed. */
        SKIP,

        /** The log does not say that, as below format level 6. The wait of all stashed commands ends. */
        BLIND_SKIP,

        /** A handler may need the date, and the state machine knows none yet. */
        AWAIT_DATE,
        /** The next generation has not begun, so an event could get a position of the lost history. */
        AWAIT_GENERATION,
        /** The quota is reached, and events are not being confirmed. */
        AWAIT_ROOM
    }

    /** @param summary a copy, which this step changes */
    EffectStep(BoundHandlers handlers, EffectSummary summary, Origin entry, HostFacts host) {
        this.handlers = handlers;
        this.summary = summary;
        this.entry = entry;
        this.host = host;
        this.date = summary.date.at(entry.time());
        this.pairs = new CountedPairs(handlers.pairs(), summary);
        this.timers = new MachineTimers(pairs, summary);
        this.stash = new Stash(pairs, summary, host.rules.tracksClients());
        this.events = new EventLog(pairs, summary, entry);
    }

    EffectSummary summary() {
        return summary;
    }

    CountedPairs pairs() {
        return pairs;
    }

    void watch(long session) {
        pairs.exchange(Keys.of(Keys.SESSION, session, 0), Keys.NO_VALUE);
    }

    /** Carries out what the handler of the entry's command has returned, and returns the reply for its client. */
    byte[] afterCommand(byte[] command, Handled handled) {
        byte[] reply = handled.reply();
        Optional<StashCommand> wait = carryOut(handled.actions());
        if (wait.isPresent() && wait.get().longestWait() > 0) {
            reply = stash.offer(entry, command, wait.get(), reply);
        }
        runUnstashed();
        return reply;
    }

    /** Carries out a command of Balsa's own, and returns its reply; empty for a query. */
    Optional<byte[]> own(EffectRequest request) {
        if (request instanceof EffectRequest.Release release) {
            release.tickets().forEach(stash::release);
        } else if (request instanceof EffectRequest.HandedOver handed) {
            handed.tickets().forEach(stash::handedOver);
        } else if (request instanceof EffectRequest.EndWait end) {
            stash.endWait(end.ticket(), entry.time());
        } else if (request instanceof EffectRequest.Abandon abandon) {
            abandon.indexes().forEach(index -> stash.cutShort(index, CutShort.DISCONNECTED, entry.time()));
        } else if (request instanceof EffectRequest.Stuck stuck) {
            events.stuck(stuck);
        } else {
            return ofReader(request).map(ReaderReply::encode);
        }
        return Optional.of(Keys.NO_VALUE);
    }

    private Optional<ReaderReply> ofReader(EffectRequest request) {
        if (request instanceof EffectRequest.Register register) {
            return Optional.of(events.register(register.reader(), register.after(), host.rules.tracksClients()));
        } else if (request instanceof EffectRequest.Confirm confirm) {
            return Optional.of(events.confirm(confirm.reader(), confirm.position()));
        } else if (request instanceof EffectRequest.Pass pass) {
            return Optional.of(events.pass(pass.reader(), pass.position(), pass.stored()));
        } else if (request instanceof EffectRequest.RemoveReader remove) {
            return Optional.of(events.remove(remove.reader()));
        }
        return Optional.empty();
    }

    /** The stashed commands of the session go first, so that the handler cannot give them anything. */
    void sessionEnded(Turn turn) {
        boolean isWatched = pairs.exchange(Keys.of(Keys.SESSION, entry.session(), 0), null) != null;
        stash.sessionEnded(entry.session(), entry.time());
        if (isWatched && turn == Turn.SKIP) {
            boolean hasFailed = isSkipped(new MachineTimers.Fired(entry.session(), "", Keys.NO_VALUE));
            timers.sessionEnded(entry.session(), hasFailed ? MachineTimers.SET_ASIDE : entry.time());
        } else if (isWatched) {
            timers.sessionEnded(entry.session(), entry.time());
            expire(turn);
        }
    }

    /**
     * Takes out what has failed at a skipped entry. No handler runs here, so the entry cannot fail again. All else
     * stays due, and is done before the next entry, which exists because the decision to skip is in the log.
     */
    void skip() {
        if (host.skipCause.orElseThrow().timer() == SkipCause.COMMAND) {
            stash.clear(entry.time());
        } else {
            timers.setAside(this::isSkipped, entry.time());
        }
    }

    private boolean isSkipped(MachineTimers.Fired timer) {
        return timer.hashIn(host.name) == host.skipCause.orElseThrow().timer();
    }

    /** Does all that is due, in the order of the times. Afterwards nothing is due before the next millisecond. */
    void expire(Turn turn) {
        long now = entry.time();
        if (turn == Turn.BLIND_SKIP) {
            stash.clear(now);
        }
        while (Math.min(nextTimer(), summary.nextExpiry) <= now) {
            if (nextTimer() <= summary.nextExpiry) {
                onTimerDue(turn);
            } else {
                stash.expireFirst(now);
            }
        }
        if (summary.nextDeletion <= now) {
            events.deleteSome();
        }
    }

    private long nextTimer() {
        return Math.max(summary.firstTimer(), summary.timersWaitUntil);
    }

    /**
     * A blind skip names only an entry, at which many timers may be due, or none may be at fault. So the first one
     * only lets them fire one at each entry. The second skip then puts off the one that fails. No timer is ever
     * dropped.
     */
    private void onTimerDue(Turn turn) {
        boolean singly = summary.firstTimer() <= summary.singlyUntil;
        if (turn == Turn.FIRE) {
            fire(timers.takeFirst());
        } else if (turn == Turn.BLIND_SKIP && singly) {
            String name = timers.postponeFirst(entry.time() + AFTER_SKIP).name();
            LOG.warn(
                    "{} puts {} off by a day, because an operator has skipped index {}: if it has failed, fix its"
                            + " handler before then",
                    handlers.machine(),
                    name,
                    entry.index());
        } else if (turn == Turn.BLIND_SKIP) {
            summary.singlyUntil = entry.time();
        }
        if (turn != Turn.FIRE || singly || ++fired >= TIMERS_AT_ONCE || pairs.touchedBytes() >= BYTES_AT_ONCE) {
            summary.timersWaitUntil = entry.time() + (turn == Turn.AWAIT_ROOM ? QUOTA_PAUSE : 1);
        }
    }

    private void fire(MachineTimers.Fired due) {
        Origin origin = new Origin(entry.index(), entry.time(), due.session());
        boolean hasReturned = false;
        try {
            List<Action> actions = due.session() == 0
                    ? handlers.onTimer(origin, date, due.timer())
                    : handlers.onSessionEnded(origin, date);
            if (carryOut(actions).isPresent()) {
                throw new IllegalStateException("only the handler of a command can stash");
            }
            hasReturned = true;
            runUnstashed();
        } catch (OutOfMemoryError notOfTheHandler) {
            throw notOfTheHandler;
        } catch (RuntimeException | Error failure) {
            long timer = hasReturned ? SkipCause.COMMAND : due.hashIn(host.name);
            throw new DueHandlerException(handlers.machine(), due.name(), timer, failure);
        }
    }

    /** Carries out the actions in their order, except the one that stashes the command, which it returns. */
    private Optional<StashCommand> carryOut(List<Action> actions) {
        Optional<StashCommand> wait = Optional.empty();
        for (Action action : actions) {
            if (action instanceof Action.StartTimer start) {
                timers.start(start.key(), handlers.encodeTimer(start.timer()), entry.time() + start.delay());
            } else if (action instanceof Action.StartTimerAt start) {
                timers.startAt(start.key(), handlers.encodeTimer(start.timer()), start.date(), entry.time());
            } else if (action instanceof Action.CancelTimer cancel) {
                timers.cancel(cancel.key());
            } else if (action instanceof Action.Emit emit) {
                events.emit(handlers.encodeEvent(emit.event()), handlers.version(), host.generation);
            } else if (action instanceof Action.Unstash unstash) {
                unstashed.add(Keys.bytesOf(unstash.key()));
            } else if (action instanceof StashCommand stashing) {
                wait = Optional.of(stashing);
            }
        }
        return wait;
    }

    /** Runs the commands of each key, the oldest first, until one goes on waiting there. */
    private void runUnstashed() {
        Set<Long> stashedAgain = new HashSet<>();
        while (!unstashed.isEmpty()) {
            byte[] key = unstashed.remove();
            Optional<Waiter> first = stash.first(key);
            while (first.isPresent() && leavesQueue(first.get(), stashedAgain)) {
                first = stash.first(key);
            }
        }
    }

    /**
     * Runs a stashed command again. Commands that stay stashed could unstash each other for ever, so each may do that
     * only once.
     */
    private boolean leavesQueue(Waiter waiter, Set<Long> stashedAgain) {
        long index = waiter.ticket().index();
        Handled handled = runAgain(waiter);
        int keysBefore = unstashed.size();
        Optional<StashCommand> wait = carryOut(handled.actions()).filter(again -> again.longestWait() > 0);
        if (wait.isEmpty()) {
            stash.answer(
                    waiter,
                    handled.isRefused() ? CutShort.unmarked(waiter.otherwise()) : handled.reply(),
                    entry.time());
            return true;
        }
        boolean hasUnstashedBefore = unstashed.size() > keysBefore && !stashedAgain.add(index);
        while (hasUnstashedBefore && unstashed.size() > keysBefore) {
            unstashed.removeLast();
        }
        byte[] key = Keys.bytesOf(wait.get().key());
        stash.replace(waiter, key, handled.reply());
        return !Arrays.equals(key, waiter.key());
    }

    /** The version that has stashed the command may not have watched its session. */
    private Handled runAgain(Waiter waiter) {
        long index = waiter.ticket().index();
        if (waiter.session() != 0 && handlers.watchesSenderOf(waiter.command())) {
            watch(waiter.session());
        }
        try {
            return handlers.onCommand(new Origin(index, entry.time(), waiter.session()), date, waiter.command());
        } catch (RuntimeException failure) {
            throw new IllegalStateException(
                    "the stashed command of index " + index + " has thrown " + failure, failure);
        }
    }
}
