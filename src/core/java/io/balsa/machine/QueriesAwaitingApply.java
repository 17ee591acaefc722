package io.balsa.machine;

import io.balsa.Consistency;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.WaitingList;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.WaitingListReply;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** Queries that wait until the state machine has applied their read index (thesis §6.4). */
final class QueriesAwaitingApply {
    private final StateMachine machine;
    private final Sessions sessions;
    private final UnansweredQueries open;
    private final StoreHost store;
    private final BackgroundQueries inBackground;
    private final FrameLimit limit;
    private final Logger log;
    private final QueriesAwaitingChange waitingForChange;

    /** A {@link WaitingList} comes after the other queries of its read index, so that it has those that wait. */
    private final PriorityQueue<Applier.Query> waiting =
            new PriorityQueue<>(Comparator.comparingLong(Applier.Query::readIndex)
                    .thenComparing(query -> WaitingList.isQuestion(query.query())));

    /** The last index that the machine has applied. */
    private long applied;

    private boolean suspended;

    QueriesAwaitingApply(
            Applier.Parts parts, Sessions sessions, StoreHost store, Background threads, FrameLimit limit, Logger log) {
        this.limit = limit;
        this.machine = parts.machine();
        this.sessions = sessions;
        this.open = parts.queries();
        this.store = store;
        this.log = log;
        this.inBackground = new BackgroundQueries(store, threads, parts.disk(), new Readers());
        this.waitingForChange = new QueriesAwaitingChange(
                open, this::answer, client -> client.ref().path().address());
    }

    /** Answers a query now if its read index is applied, otherwise keeps it. */
    void ask(Applier.Query query, long lastApplied) {
        applied = lastApplied;
        if (query.readIndex() <= lastApplied) {
            serve(query.query());
        } else {
            waiting.add(query);
        }
    }

    /** Answers the queries whose read index is applied now, and those whose change has come. */
    void serve(long lastApplied) {
        applied = lastApplied;
        while (!waiting.isEmpty() && waiting.peek().readIndex() <= lastApplied) {
            serve(waiting.remove().query());
        }
        if (hasWaiting()) {
            waitingForChange.applied();
        }
    }

    /** While the replica is suspended, the queries that already wait are refused instead of answered. */
    void setSuspended(boolean now) {
        suspended = now;
    }

    /** Returns whether no query waits, neither for its read index nor for a change. */
    boolean isEmpty() {
        return waiting.isEmpty() && !hasWaiting();
    }

    /** Returns whether {@link #tick} must be called. */
    boolean hasWaiting() {
        return !waitingForChange.isEmpty();
    }

    /** Answers queries that have waited for a change long enough. */
    void tick() {
        waitingForChange.tick();
    }

    private void serve(ClientRequest.Query query) {
        if (query.waitMillis().isPresent() && query.queries().length == 1 && machine instanceof Watchable watchable) {
            open.answered(query); // it is counted as waiting from now on
            serveWhenReady(query, watchable);
        } else if (WaitingList.isQuestion(query)) {
            Set<Long> requests = new HashSet<>(waitingForChange.requestsOf(query.client()));
            requests.addAll(inBackground.requestsOf(query.client()));
            byte[] list = WaitingListReply.encode(requests);
            QueryAnswers.only(list, query, applied, limit).send(log);
            open.answered(query);
        } else {
            answerSomewhere(query);
        }
    }

    private void serveWhenReady(ClientRequest.Query query, Watchable watchable) {
        try {
            tellNewestIndex(query);
            BooleanSupplier condition = Interrupts.clearedAfter(() -> watchable.readyFor(query.queries()[0]));
            BooleanSupplier ready = () -> Interrupts.clearedAfter(condition::getAsBoolean);
            if (inBackground.isNeededFor(query) && ready.getAsBoolean()) {
                open.take(query);
                inBackground.add(query);
            } else {
                waitingForChange.add(query, ready);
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

    private void answerSomewhere(ClientRequest.Query query) {
        if (inBackground.isNeededFor(query)) {
            inBackground.add(query);
        } else {
            answer(query);
            open.answered(query);
        }
    }

    /** Ends the queries on other threads whose time is over. */
    void tickReaders() {
        inBackground.tick();
    }

    /** Answers on this thread, where the budgets for queries that have waited apply. Returns the bytes. */
    private long answer(ClientRequest.Query query) {
        Optional<QueryAnswers> answers = answerHere(query, one -> true);
        if (answers.isEmpty()) {
            return 0;
        }
        answers.get().send(log);
        return answers.get().bytes();
    }

    /** Answers some of the queries on this thread. Rejects all if the state is wrong, or turns out to be damaged. */
    private Optional<QueryAnswers> answerHere(ClientRequest.Query query, Predicate<byte[]> wanted) {
        if (!isAnswerable(query, true)) {
            return Optional.empty();
        }
        QueryAnswers answers = new QueryAnswers(query, applied, limit);
        tellNewestIndex(query);
        answers.fill(wanted, sessions::query);
        return isAnswerable(query, true) ? Optional.of(answers) : Optional.empty();
    }

    /** If not, tells the client to ask another server. */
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
        public Optional<QueryAnswers> begin(ClientRequest.Query query, Predicate<byte[]> later) {
            Optional<QueryAnswers> answers = answerHere(query, later.negate());
            if (answers.isEmpty()) {
                open.answered(query);
            }
            return answers;
        }

        @Override
        public void end(QueryAnswers answers, boolean sound) {
            if (isAnswerable(answers.query(), sound)) {
                answers.send(log);
            }
            open.answered(answers.query());
        }

        @Override
        public void busy(ClientRequest.Query query) {
            QueryAnswers.reject(query, Reason.BUSY);
            open.answered(query);
        }
    }

    /**
     * A linearizable query is served after all entries that were committed when it was sent, also by a follower or a
     * new leader. So its sender cannot have a larger index from this cluster.
     */
    private void tellNewestIndex(ClientRequest.Query query) {
        if (machine instanceof NewestIndexAware aware) {
            aware.newestIndex(query.consistency() == Consistency.LINEARIZABLE ? applied : NewestIndexAware.UNKNOWN);
        }
    }
}
