package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.InternalApi;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.Holding;
import io.balsa.model.OwnKeys;
import io.balsa.model.SkipCause;
import io.balsa.store.SortedPairs;
import io.balsa.threads.QueuedLogger;
import io.balsa.typed.effect.BoundHandlers.Handled;
import io.balsa.typed.effect.EffectStep.Turn;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The effects of one typed machine, through all its versions. The pairs are the state; this object has a copy of what
 * the host asks for at each entry. Only the thread that applies commands may use it.
 */
@InternalApi
public final class EffectState implements KeptEffects {
    private static final Logger LOG = QueuedLogger.of(EffectState.class);

    /**
     * A queue that has filled the quota must still be worked off, and that takes timers and events. So events below
     * this size never make a command be refused, and neither do the other effects together. Replicas decide by this
     * constant and the next one, so they must not change.
     */
    private static final long GRACE_BYTES = 1 << 20;

    /** Timers and stashed commands may grow up to this share of the quota, and so may the events of timers. */
    private static final long OVERDRAWN_PERCENT = 110;

    private final Predicate<byte[]> watchesSenderOf;
    private final BiPredicate<Origin, byte[]> wouldGrow;
    private final SessionMarks marks = new SessionMarks();
    private final WaiterLeases leases = new WaiterLeases();
    private final HostFacts host = new HostFacts();
    private EffectSummary summary = new EffectSummary();
    private LongSupplier percentUsed = () -> 0;
    private UnaryOperator<BoundHandlers> observed = UnaryOperator.identity();

    /** Whether the next entry is skipped, and needs a step although nothing may be due. */
    private boolean isSkipDue;

    private boolean hasWarnedOfPause;

    /**
     * @param watchesSenderOf asks the running version; see {@link BoundHandlers#watchesSenderOf}
     * @param wouldGrow does {@link #tryCommand} with a state that is dropped afterwards
     */
    public EffectState(Predicate<byte[]> watchesSenderOf, BiPredicate<Origin, byte[]> wouldGrow) {
        this.watchesSenderOf = watchesSenderOf;
        this.wouldGrow = wouldGrow;
    }

    /** The pairs were replaced by those of a snapshot. */
    public void load(SortedPairs pairs) {
        summary = EffectSummary.in(pairs);
        marks.load(pairs);
        isSkipDue = false;
    }

    /** Returns an upper estimate of the heap that the pairs take in a tree. */
    public long bytes() {
        return summary.bytes();
    }

    /** Puts a wrapper around the handlers of each entry, so that the simulator sees their calls. Trials have none. */
    public void observe(UnaryOperator<BoundHandlers> wrapper) {
        observed = wrapper;
    }

    /** Applies a command, of the machine or of Balsa's own, and returns its reply. */
    public byte[] apply(BoundHandlers handlers, Origin origin, byte[] command) {
        Optional<EffectRequest> own = EffectRequest.decode(command);
        if (own.isPresent() && !isTooNew(own.get()) && knows(own.get(), summary, handlers.emits())) {
            EffectStep step = begin(handlers, origin);
            Optional<byte[]> reply = step.own(own.get());
            if (reply.isPresent()) {
                commit(step, handlers);
                return reply.get();
            }
        }
        Handled handled = observed.apply(handlers).onCommand(origin, summary.date.at(origin.time()), command);
        boolean watches = beginsWatch(handlers, origin, command, handled);
        if (handled.actions().isEmpty() && !watches) {
            return handled.reply();
        }
        EffectStep step = begin(handlers, origin);
        if (watches) {
            step.watch(origin.session());
        }
        byte[] reply = step.afterCommand(command, handled);
        commit(step, handlers);
        return reply;
    }

    private boolean isTooNew(EffectRequest request) {
        return (!host.rules.tracksClients() && request instanceof EffectRequest.ClientNews)
                || (!host.rules.keepsStoredPositions() && request instanceof EffectRequest.Pass);
    }

    /** A version that has never used an effect refuses these requests, as it does with an older release of Balsa. */
    private static boolean knows(EffectRequest request, EffectSummary summary, boolean emits) {
        if (request instanceof EffectRequest.Release
                || request instanceof EffectRequest.EndWait
                || request instanceof EffectRequest.ClientNews) {
            return !summary.isEmpty();
        }
        return emits || summary.emitted > 0 || summary.readers > 0;
    }

    private boolean beginsWatch(BoundHandlers handlers, Origin origin, byte[] command, Handled handled) {
        return handlers.watchesSenderOf(command)
                && !handled.isRefused()
                && origin.session() != 0
                && !marks.isWatched(origin.session());
    }

    /**
     * Applies a command, and takes back what it has done to the effects. The caller takes back the rest.
     *
     * @return whether it adds to effects that are beyond their grace
     */
    public boolean tryCommand(BoundHandlers handlers, Origin origin, byte[] command) {
        Handled handled = handlers.onCommand(origin, summary.date.at(origin.time()), command);
        EffectStep step = new EffectStep(handlers, summary.copy(), origin, host);
        step.pairs().keepAllChanges();
        try {
            step.afterCommand(command, handled);
        } finally {
            step.pairs().undo();
        }
        return (hasManyEvents() && step.summary().eventBytes > summary.eventBytes)
                || (hasManyOthers() && step.summary().otherBytes > summary.otherBytes);
    }

    private boolean hasManyEvents() {
        return summary.eventBytes >= GRACE_BYTES;
    }

    private boolean hasManyOthers() {
        return summary.otherBytes + summary.answerBytes >= GRACE_BYTES && percentUsed.getAsLong() >= OVERDRAWN_PERCENT;
    }

    public long nextExpiry() {
        return isSkipDue ? 0 : summary.nextDue();
    }

    public void expire(BoundHandlers handlers, Origin origin) {
        EffectStep step = begin(handlers, origin);
        isSkipDue = false;
        Turn turn = turnAt(handlers, origin);
        if (turn == Turn.SKIP) {
            step.skip();
        } else {
            step.expire(turn);
        }
        commit(step, handlers);
    }

    /**
     * Corrects the date. Below format level 6 a replica of 1.1.0 may ignore the stamp, so this one does too, unless the
     * running version has used dates, which no such replica can.
     */
    public void stamp(BoundHandlers handlers, Origin origin, DateStamp stamp) {
        boolean hasUsedDates = handlers.readsDate() || summary.date.isKnown() || summary.nextDatedTimer != NEVER;
        boolean isWanted = hasUsedDates || (host.rules.keepsDate() && handlers.declaresEffects());
        if (isWanted && (summary.date.isKnown() || !stamp.isAmbiguous())) {
            summary.date = summary.date.stamped(origin.time(), stamp);
            summary.date.save(handlers.pairs());
        }
    }

    /** Returns the figures for an operator at a log time. */
    public EffectReport report(BoundHandlers handlers, long now) {
        SortedPairs pairs = handlers.pairs();
        boolean needsDate = handlers.readsDate() || summary.nextDatedTimer != NEVER;
        List<String> setAside = MachineTimers.setAsideIn(pairs).stream()
                .map(pair -> MachineTimers.Fired.in(pair).name())
                .toList();
        return new EffectReport(
                host.name,
                summary.date.isKnown() ? OptionalLong.of(summary.date.at(now)) : OptionalLong.empty(),
                new EffectReport.OfTimers(summary.firstTimer() - now, needsDate && !summary.date.isKnown(), setAside),
                new EffectReport.OfStash(summary.stashed, summary.answerBytes, Stash.isFull(summary)),
                new KeptEvents(pairs, summary).report(now));
    }

    public boolean isHolder(long session) {
        return marks.isHolder(session);
    }

    /** Call it only for a {@link #isHolder holder}. */
    public void sessionEnded(BoundHandlers handlers, Origin origin) {
        EffectStep step = begin(handlers, origin);
        step.sessionEnded(turnAt(handlers, origin));
        commit(step, handlers);
    }

    /** Nothing can refuse a timer, so one that starts itself again would emit events without a limit. */
    private Turn turnAt(BoundHandlers handlers, Origin origin) {
        if (origin.index() == host.skipped) {
            return host.skipCause.isPresent() ? Turn.SKIP : Turn.BLIND_SKIP;
        } else if (host.isGenerationOver) {
            return Turn.AWAIT_GENERATION;
        } else if (handlers.readsDate() && !summary.date.isKnown()) {
            return Turn.AWAIT_DATE;
        }
        boolean pauses = hasManyEvents() && percentUsed.getAsLong() >= OVERDRAWN_PERCENT;
        if (pauses && !hasWarnedOfPause) {
            LOG.warn(
                    "The timers of {} wait, because the state is beyond its quota and its events are not confirmed:"
                            + " start their reader, or remove one that has gone; client.sh diagnose names it",
                    handlers.machine());
        }
        hasWarnedOfPause = pauses;
        return pauses ? Turn.AWAIT_ROOM : Turn.FIRE;
    }

    /** Replaces the record of each timer at an upgrade, and gives those that were set aside to new handlers. */
    public void migrateTimers(
            SortedPairs.Mutable pairs, UnaryOperator<byte[]> migration, Predicate<byte[]> hasNewHandler) {
        EffectSummary next = summary.copy();
        MachineTimers timers = new MachineTimers(new CountedPairs(pairs, next), next);
        timers.migrate(migration);
        timers.resume(hasNewHandler);
        next.save(pairs);
        summary = next;
    }

    private EffectStep begin(BoundHandlers handlers, Origin origin) {
        return new EffectStep(observed.apply(handlers), summary.copy(), origin, host);
    }

    private void commit(EffectStep step, BoundHandlers handlers) {
        if (!step.summary().isSame(summary)) {
            summary = step.summary();
            summary.save(handlers.pairs());
        }
        step.pairs().changes().forEach(marks::follow);
    }

    /**
     * Answers a query of Balsa's own. Any thread may call this, with pairs that do not change meanwhile.
     *
     * @return empty when the running version refuses it
     */
    public static Optional<byte[]> answer(EffectRequest query, SortedPairs pairs, boolean emits) {
        if (query instanceof EffectRequest.ReadAnswer read) {
            byte[] answer = Stash.answerTo(read.ticket(), pairs);
            return Optional.of(read.marked() ? answer : CutShort.unmarked(answer));
        }
        EffectSummary stored = EffectSummary.in(pairs);
        if (!knows(query, stored, emits)) {
            return Optional.empty();
        } else if (query instanceof EffectRequest.ReadEvents read) {
            return Optional.of(new KeptEvents(pairs, stored).read(read).encode());
        } else if (query instanceof EffectRequest.ListReaders) {
            return Optional.of(new KeptEvents(pairs, stored).list().encode());
        }
        return Optional.empty();
    }

    /** Returns whether a query of Balsa's own has what it waits for. */
    public boolean isReady(EffectRequest query, SortedPairs pairs) {
        if (query instanceof EffectRequest.ReadAnswer read) {
            return !marks.isStashed(read.ticket().index());
        }
        return !(query instanceof EffectRequest.ReadEvents read) || new KeptEvents(pairs, summary).isReady(read);
    }

    @Override
    public void underQuota(LongSupplier percent) {
        percentUsed = percent;
    }

    @Override
    public boolean wouldGrow(Origin origin, byte[] command) {
        return (hasManyEvents() || hasManyOthers()) && wouldGrow.test(origin, command);
    }

    @Override
    public void inGeneration(long next, boolean isOver) {
        host.generation = next;
        host.isGenerationOver = isOver;
    }

    @Override
    public void skip(long index, Optional<SkipCause> cause) {
        host.skipped = index;
        host.skipCause = cause;
        isSkipDue = summary.stashed > 0;
    }

    @Override
    public void named(String name) {
        host.name = name;
    }

    @Override
    public void use(Rules rules) {
        host.rules = rules;
    }

    @Override
    public void replaysRefusal(boolean replays) {
        host.isRefusedAgain = replays;
    }

    /** Returns how the commands of the current entry are read. */
    public NameLookup nameLookup() {
        return nameLookup(host.rules, host.isRefusedAgain);
    }

    /**
     * Returns how a command is read. With listed names, only changed code can read a command that was
     * refused, and the replay must find that out.
     */
    public static NameLookup nameLookup(Rules rules, boolean wasRefused) {
        if (rules.listsNames()) {
            return NameLookup.LISTED;
        }
        return wasRefused ? NameLookup.NONE : NameLookup.HOST;
    }

    @Override
    public void owning(Optional<OwnKeys> keys) {
        host.ownKeys = keys;
    }

    @Override
    public Optional<OwnKeys> ownKeys() {
        return host.ownKeys;
    }

    @Override
    public boolean isInUse() {
        return summary.date.isKnown() || summary.bytes() > 0;
    }

    @Override
    public void onWaitingQuery(byte[] query, Duration wait) {
        if (summary.stashed > 0 && EffectRequest.decode(query).orElse(null) instanceof EffectRequest.ReadAnswer read) {
            leases.renew(read.ticket().index(), wait, marks.leased());
        }
    }

    @Override
    public List<byte[]> findAbandoned(long term) {
        return leases.search(marks.leased(), term);
    }

    @Override
    public Set<Long> holders() {
        return marks.holders();
    }

    /** A stashed command makes a holder too, but only the handler can tell, and the stash has a limit of its own. */
    @Override
    public boolean mayHold(long session, byte[] command) {
        return watchesSenderOf.test(command);
    }

    @Override
    public Stream<Holding> heldBy(long session) {
        return marks.heldBy(session);
    }
}
