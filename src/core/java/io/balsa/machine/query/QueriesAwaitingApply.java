package io.balsa.machine.query;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.machine.HostAware;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.Interrupts;
import io.balsa.machine.Watchable;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.session.Sessions;
import io.balsa.protocol.AppliedCommands;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.WaitingList;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Queries that wait until the state machine has applied their read index (thesis §6.4), and their way to an answer. A
 * query whose client has given up is refused before the machine sees it.
 */
@InternalApi
public final class QueriesAwaitingApply {
    /**
     * The most queries that are given back to the readers at once. The room for answers does not limit them, because a
     * query on a reader takes its room only when it ends.
     */
    private static final int RESUMED_AT_ONCE = 8;

    /**
     * If a client has no room for answers and this many of its queries wait for room, its further queries wait without
     * being run. Their answers would only be dropped.
     */
    private static final int CROWD = 16;

    private final HostedMachine machine;
    private final ApplierContext context;
    private final Task tick = new Task(this::tick);
    private final Sessions sessions;
    private final IgnoredCommands ignored;
    private final UnansweredQueries open;
    private final StoreHost store;
    private final BackgroundQueries inBackground;
    private final FrameLimit limit;
    private final Logger log;
    private final QueriesAwaitingChange waitingForChange;
    private final AnswersInFlight inFlight;
    private final LongSupplier nanos;

    /** Queries whose large answer has found no room. The answer is dropped, and made again from a later state. */
    private final QueryQueue waitingForRoom = new QueryQueue();

    /**
     * The queries whose read index is not applied yet. A question for the {@link WaitingList} comes after the other
     * queries of its read index, so that its answer includes them.
     */
    private final PriorityQueue<PendingQuery> waiting =
            new PriorityQueue<>(Comparator.comparingLong(PendingQuery::readIndex)
                    .thenComparing(query -> WaitingList.isQuestion(query.query())));

    /** The last index that the machine has applied. */
    private long applied;

    /** When the machine has reached {@link #applied}, by {@link #nanos}. */
    private long appliedAt;

    /** The generation in which the conditions of waiting queries were evaluated. */
    private long checkedGeneration;

    private boolean suspended;
    private boolean ticking;

    public QueriesAwaitingApply(
            ApplierContext context,
            Sessions sessions,
            IgnoredCommands ignored,
            StoreHost store,
            AnswersInFlight inFlight) {
        ApplierParts parts = context.parts();
        this.context = context;
        this.limit = inFlight.frame();
        this.inFlight = inFlight;
        this.nanos = parts.nanos();
        this.machine = parts.machine();
        this.sessions = sessions;
        this.ignored = ignored;
        this.open = parts.queries();
        this.store = store;
        this.log = context.log();
        this.inBackground = new BackgroundQueries(store, context, new Readers());
        this.waitingForChange = new QueriesAwaitingChange(
                open, this::answer, client -> client.ref().path().address());
    }

    /** Answers a query now if its read index is applied, otherwise keeps it. */
    public void ask(PendingQuery query, long lastApplied) {
        advanceTo(lastApplied);
        if (query.readIndex() <= lastApplied) {
            serve(query);
        } else {
            waiting.add(query);
        }
        startTicking();
    }

    /** Answers the queries whose read index is applied now, and those whose change has come. */
    public void serve(long lastApplied) {
        advanceTo(lastApplied);
        while (!waiting.isEmpty() && waiting.peek().readIndex() <= lastApplied) {
            serve(waiting.remove());
        }
        if (!waitingForChange.isEmpty()) {
            waitingForChange.applied();
        }
        startTicking();
    }

    private void advanceTo(long lastApplied) {
        if (applied != lastApplied) {
            applied = lastApplied;
            appliedAt = nanos.getAsLong();
        }
        if (checkedGeneration != context.parts().applied().generation()) {
            checkedGeneration = context.parts().applied().generation();
            waitingForChange.wakeAll();
        }
    }

    /** While the replica is suspended, the queries that already wait are refused instead of answered. */
    public void setSuspended(boolean now) {
        suspended = now;
    }

    /** Sends the clients that wait for a change to the next leader, also those whose read index is not applied yet. */
    public void refuseWaitingForChange() {
        Predicate<PendingQuery> mayWait = asked -> asked.query().waitMillis().orElse(0L) > 0;
        List<PendingQuery> early = waiting.stream().filter(mayWait).toList();
        waiting.removeIf(mayWait);
        for (PendingQuery asked : early) {
            QueryAnswers.reject(asked.query(), Reason.NOT_LEADER);
            open.answered(asked.query());
        }
        waitingForChange.refuseAll();
    }

    /** Returns whether no query waits. Then {@link #serve} runs no code of a user. */
    public boolean isEmpty() {
        return waiting.isEmpty() && waitingForChange.isEmpty();
    }

    /**
     * Starts the timer if it is needed. It has a fixed rate, because with a fixed delay the lateness of each tick would
     * add up to seconds in a long wait.
     */
    private void startTicking() {
        if (!ticking && needsTicks()) {
            ticking = true;
            context.timers().startTimerAtFixedRate(tick, QueriesAwaitingChange.TICK);
        }
    }

    private boolean needsTicks() {
        return !waitingForChange.isEmpty() || !inBackground.isIdle() || !waitingForRoom.isEmpty();
    }

    /** Answers queries that have waited for a change long enough, and ends others whose time is over. */
    private void tick() {
        waitingForChange.tick();
        inBackground.tick();
        long now = nanos.getAsLong();
        waitingForRoom.takeExpired(now, now - QueryQueue.LONGEST_WAIT.toNanos()).forEach(this::refuseAsBusy);
        useRoom();
        if (!needsTicks()) { // only here, so that short queries on disk do not start and stop the timer each
            ticking = false;
            context.timers().cancel(tick);
        }
    }

    /** Handles a client's receipt for large answers. */
    public void confirmed(long receipt) {
        inFlight.confirm(receipt);
        useRoom();
    }

    /** Answers queries for whose large answers there is room again. */
    private void useRoom() {
        int forReaders = 0;
        while (forReaders < RESUMED_AT_ONCE && !waitingForRoom.isEmpty()) {
            Optional<PendingQuery> next = waitingForRoom.take(inFlight::hasRoom);
            if (next.isEmpty()) {
                return;
            }
            forReaders += inBackground.isNeededFor(next.get().query()) ? 1 : 0;
            answerSomewhere(next.get());
        }
    }

    private void serve(PendingQuery asked) {
        ClientRequest.Query query = asked.query();
        if (query.waitMillis().isPresent()
                && query.queries().length == 1
                && machine.watchable().isPresent()) {
            open.answered(query); // it is counted as waiting from now on
            serveWhenReady(asked, machine.watchable().get());
        } else if (WaitingList.isQuestion(query)) {
            Set<Long> requests = new HashSet<>(waitingForChange.requestsOf(query.client()));
            inBackground.requestsOf(query.client()).forEach(requests::add);
            waitingForRoom.requestsOf(query.client()).forEach(requests::add);
            byte[] list = WaitingListReply.encode(requests);
            QueryAnswers.only(list, query, applied, limit).send(inFlight, log);
            open.answered(query);
        } else if (waitingForRoom.countOf(query.client()) >= CROWD && !inFlight.hasRoom(query.client())) {
            waitingForRoom.add(asked, nanos.getAsLong());
        } else {
            answerSomewhere(asked);
        }
    }

    private void serveWhenReady(PendingQuery asked, Watchable watchable) {
        ClientRequest.Query query = asked.query();
        try {
            tellCircumstances(query);
            renewLease(query.queries()[0], query.waitMillis().orElseThrow());
            BooleanSupplier condition = Interrupts.clearedAfter(() -> watchable.readyFor(query.queries()[0]));
            if (!inBackground.isNeededFor(query)) {
                waitingForChange.add(query, condition);
            } else if (QueriesAwaitingChange.holds(condition)) {
                open.take(query);
                inBackground.add(asked);
            } else {
                waitingForChange.addUnready(query, condition);
            }
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Throwable e) {
            if (isAnswerable(query, true)) {
                log.warn("The state machine does not know what a query waits for, which is refused", e);
                QueryAnswers.reject(query, Reason.REFUSED);
            }
        }
    }

    /** The query may be that of a stashed command's client. */
    private void renewLease(byte[] query, long waitMillis) {
        HostedMachines machines = machine.members();
        long granted = Math.max(0, Math.min(waitMillis, ClientRequest.Query.LONGEST_WAIT.toMillis()));
        machines.abilityFor(query, HostedMachine::effects)
                .ifPresent(effects -> effects.onWaitingQuery(machines.contentOf(query), Duration.ofMillis(granted)));
    }

    private void answerSomewhere(PendingQuery asked) {
        if (inBackground.isNeededFor(asked.query())) {
            inBackground.add(asked);
        } else {
            begin(asked, one -> true).ifPresent(answers -> send(asked, answers));
        }
    }

    /** Answers some of the queries on this thread. Returns nothing when the query was rejected. */
    private Optional<QueryAnswers> begin(PendingQuery asked, Predicate<byte[]> wanted) {
        if (asked.isAbandoned(nanos.getAsLong())) {
            refuseAsBusy(asked);
            return Optional.empty();
        }
        Optional<QueryAnswers> answers = answerHere(asked.query(), wanted);
        if (answers.isEmpty()) {
            open.answered(asked.query());
        }
        return answers;
    }

    private void send(PendingQuery asked, QueryAnswers answers) {
        if (answers.mustWait(inFlight)) {
            waitingForRoom.add(asked, nanos.getAsLong());
        } else {
            answers.send(inFlight, log);
            open.answered(asked.query());
        }
    }

    /**
     * Refuses a query as busy. That answer is also sent to a client that has given up by this server's clock, so that
     * it asks again if it does still wait.
     */
    private void refuseAsBusy(PendingQuery asked) {
        QueryAnswers.reject(asked.query(), Reason.BUSY);
        open.answered(asked.query());
    }

    /** Answers on this thread, where the budgets for queries that have waited apply. Returns the bytes. */
    private long answer(ClientRequest.Query query) {
        Optional<QueryAnswers> answers = answerHere(query, one -> true);
        if (answers.isEmpty()) {
            return 0;
        }
        answers.get().send(inFlight, log);
        return answers.get().bytes();
    }

    /** Answers some of the queries on this thread. Rejects all if the state is wrong, or turns out to be damaged. */
    private Optional<QueryAnswers> answerHere(ClientRequest.Query query, Predicate<byte[]> wanted) {
        if (!isAnswerable(query, true)) {
            return Optional.empty();
        }
        QueryAnswers answers = new QueryAnswers(query, applied, limit);
        tellCircumstances(query);
        answers.fill(wanted, this::answerOne);
        return isAnswerable(query, true) ? Optional.of(answers) : Optional.empty();
    }

    private byte[] answerOne(byte[] query) {
        if (!AppliedCommands.Query.isIn(query)) {
            return sessions.query(query);
        }
        long generation = context.parts().applied().generation();
        return ignored.answer(AppliedCommands.Query.decode(query), generation, applied)
                .encode();
    }

    /** Returns whether the state may answer a query. If not, tells the client to ask another server. */
    private boolean isAnswerable(ClientRequest.Query query, boolean soundView) {
        if (suspended || !soundView || !store.isUsable()) {
            QueryAnswers.reject(query, Reason.NOT_LEADER);
            return false;
        }
        return true;
    }

    /** A query that another thread answers counts as open until it is answered. */
    private final class Readers implements BackgroundQueries.OnApplier {
        @Override
        public Optional<QueryAnswers> begin(PendingQuery asked, Predicate<byte[]> later) {
            return QueriesAwaitingApply.this.begin(asked, later.negate());
        }

        @Override
        public void end(PendingQuery asked, QueryAnswers answers, boolean sound) {
            if (isAnswerable(asked.query(), sound)) {
                send(asked, answers);
            } else {
                open.answered(asked.query());
            }
        }

        @Override
        public void busy(PendingQuery asked) {
            refuseAsBusy(asked);
        }
    }

    /**
     * Tells the machine the newest index and the time of a query.
     *
     * <p>A linearizable query is served after all entries that were committed when it was sent, also by a follower or a
     * new leader. So its sender cannot have a larger index from this cluster.
     */
    private void tellCircumstances(ClientRequest.Query query) {
        machine.aware().newestIndex(query.consistency() == Consistency.LINEARIZABLE ? applied : HostAware.UNKNOWN);
        machine.aware().queryTime(sessions.time() + TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - appliedAt));
    }
}
