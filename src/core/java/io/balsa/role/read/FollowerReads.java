package io.balsa.role.read;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.Rpc;
import io.balsa.role.state.Node;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Linearizable reads on a follower (thesis §6.4): the follower asks the leader for a read index and answers the reads
 * once its own commit index has reached it.
 *
 * <p>Reads that arrive together share one request to the leader, and only one request is open at a time. When it stays
 * unanswered, the follower repeats it with the same number and for the same reads, because its answer may only be slow.
 * Only an answer with that number counts: an answer to an earlier request, perhaps of this server's former process, may
 * be older than a read that has arrived since.
 */
@InternalApi
public final class FollowerReads {
    private final Node node;
    private final LongSupplier random;

    /** How many nanoseconds a request may stay unanswered before it is repeated. */
    private final long timeout;

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Deque<Waiting> asked = new ArrayDeque<>();
    private final Deque<Answered> answered = new ArrayDeque<>();
    private long number;
    private long askedAt;
    private long sentAt;

    /** A read and the moment at which it arrived. */
    private record Waiting(ReadAwaitingIndex pendingRead, long since) {}

    /**
     * A read that may be answered once this server has committed {@code readIndex}.
     *
     * @param askedAt when the leader was asked for that index
     */
    private record Answered(Waiting read, long readIndex, long askedAt) {}

    /** @param random gives the numbers of the requests */
    public FollowerReads(Node node, LongSupplier random) {
        this.node = node;
        this.random = random;
        this.timeout = node.clock().timing().heartbeat().multipliedBy(3).toNanos();
    }

    public boolean isIdle() {
        return waiting.isEmpty() && asked.isEmpty() && answered.isEmpty();
    }

    public void add(ReadAwaitingIndex pendingRead, Optional<NodeId> leader) {
        waiting.addLast(new Waiting(pendingRead, node.clock().now()));
        proceed(leader);
    }

    /**
     * Asks the leader for a read index when reads wait for one. Refuses reads that have waited longer than two election
     * timeouts.
     */
    public void proceed(Optional<NodeId> leader) {
        long now = node.clock().now();
        expire(now - 2 * node.clock().electionTimeout().max().toNanos());
        boolean due = asked.isEmpty() ? !waiting.isEmpty() : now - sentAt >= timeout;
        if (leader.isPresent() && due) {
            ask(leader.get(), random.getAsLong(), now);
        }
    }

    /** Repeats the open request, or makes a new one for all waiting reads. */
    private void ask(NodeId leader, long newNumber, long now) {
        if (asked.isEmpty()) {
            number = newNumber;
            askedAt = now;
            asked.addAll(waiting);
            waiting.clear();
        }
        sentAt = now;
        node.peers().tell(leader, self -> new Rpc.ReadIndex.Request(self, node.currentTerm(), number));
    }

    /** The leader has answered. If it could not provide a read index, the reads of the request are refused. */
    public void onReadIndex(Rpc.ReadIndex.Response response, Optional<NodeId> leader) {
        if (response.granted() && response.number() == number) {
            asked.forEach(read -> answered.addLast(new Answered(read, response.readIndex(), askedAt)));
            asked.clear();
        } else if (response.number() == number) {
            refuse(asked, Long.MAX_VALUE);
        }
        if (response.granted()) {
            committed();
        }
        proceed(leader);
    }

    /** Answers the reads whose read index is committed here, and notes what that proves about the age of the state. */
    public void committed() {
        while (!answered.isEmpty() && answered.peekFirst().readIndex() <= node.commitIndex()) {
            Answered next = answered.removeFirst();
            node.stateAge().prove(next.askedAt(), next.readIndex());
            next.read().pendingRead().read(next.readIndex());
        }
    }

    /** Refuses the reads that arrived before {@code moment}. */
    private void expire(long moment) {
        refuse(waiting, moment);
        refuse(asked, moment);
        while (!answered.isEmpty() && answered.peekFirst().read().since() < moment) {
            answered.removeFirst().read().pendingRead().refuse();
        }
    }

    /** Refuses all reads, because the leader is gone or has changed. */
    public void refuse() {
        expire(Long.MAX_VALUE);
    }

    private static void refuse(Deque<Waiting> reads, long moment) {
        while (!reads.isEmpty() && reads.peekFirst().since() < moment) {
            reads.removeFirst().pendingRead().refuse();
        }
    }
}
