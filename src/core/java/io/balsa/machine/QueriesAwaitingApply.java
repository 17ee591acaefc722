package io.balsa.machine;

import io.balsa.Consistency;
import io.balsa.model.Invariant;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.WaitingList;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.WaitingListReply;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import org.slf4j.Logger;

/** Queries that wait until the state machine has applied their read index (thesis §6.4). */
final class QueriesAwaitingApply {
    private final StateMachine machine;
    private final Sessions sessions;
    private final UnansweredQueries open;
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
            StateMachine machine, Sessions sessions, UnansweredQueries open, FrameLimit limit, Logger log) {
        this.limit = limit;
        this.machine = machine;
        this.sessions = sessions;
        this.open = open;
        this.log = log;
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
            byte[] list = WaitingListReply.encode(waitingForChange.requestsOf(query.client()));
            reply(query, new byte[][] {list}, list.length);
            open.answered(query);
        } else {
            answer(query);
            open.answered(query);
        }
    }

    private void serveWhenReady(ClientRequest.Query query, Watchable watchable) {
        try {
            tellNewestIndex(query);
            waitingForChange.add(query, watchable.readyFor(query.queries()[0]));
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            log.warn("The state machine does not know what a query waits for, which is refused", e);
            reject(query, Reason.REFUSED);
        }
    }

    /** Returns the bytes of the answer. */
    private long answer(ClientRequest.Query query) {
        if (suspended) {
            reject(query, Reason.NOT_LEADER);
            return 0;
        }
        byte[][] answers = new byte[query.queries().length][];
        long bytes = 0;
        try {
            tellNewestIndex(query);
            for (int i = 0; i < answers.length && bytes <= limit.bytes(); i++) {
                answers[i] = sessions.query(query.queries()[i]);
                Invariant.check(answers[i] != null, "%s answered null to a query %s", machine.getClass(), i);
                bytes += answers[i].length;
            }
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            log.warn("The state machine failed to answer a query, which is refused", e);
            reject(query, Reason.REFUSED);
            return 0;
        }
        reply(query, answers, bytes);
        return bytes;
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

    private void reply(ClientRequest.Query query, byte[][] answers, long bytes) {
        // Also for a client in this process: a few bytes of queries could fill the heap. It asks one by one then.
        if (!limit.allows(bytes, query.client().bulk()) || (answers.length > 1 && bytes > limit.bytes())) {
            log.info("{} answers of {} bytes are too large to be sent: {} fit", answers.length, bytes, limit.bytes());
            reject(query, Reason.TOO_LARGE);
            return;
        }
        ClientReply.Queried reply = new ClientReply.Queried(query.request(), query.consistency(), applied, answers);
        query.client().answer(reply, bytes);
    }

    private static void reject(ClientRequest.Query query, Reason reason) {
        query.client().answer(new ClientReply.Rejected(query.request(), reason, Optional.empty()));
    }
}
