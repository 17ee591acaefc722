package io.balsa.role.read;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Linearizable reads on a follower (thesis §6.4): the follower asks the leader for a read index and answers the reads
 * once its own commit index has reached it.
 *
 * <p>Reads that arrive together share one request to the leader, and only one request is open at a time. When it stays
 * unanswered, the follower repeats it with the same number and for the same reads, because its answer may only be slow.
 * Only an answer with that number counts: an answer to an earlier request, perhaps of this server's former process, may
 * be older than a read that has arrived since.
 */
public final class FollowerReads {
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

    /**
     * @param timeout how long a request may stay unanswered before it is repeated, in nanoseconds
     */
    public FollowerReads(long timeout) {
        this.timeout = timeout;
    }

    public void add(ReadAwaitingIndex pendingRead, long now) {
        waiting.addLast(new Waiting(pendingRead, now));
    }

    /** Whether the leader should be asked now. */
    public boolean mustAskLeader(long now) {
        boolean unanswered = !asked.isEmpty() && now - sentAt >= timeout;
        return unanswered || (asked.isEmpty() && !waiting.isEmpty());
    }

    /** Returns the number to ask the leader with: that of the open request, or the new one for all waiting reads. */
    public long ask(long newNumber, long now) {
        if (asked.isEmpty()) {
            number = newNumber;
            askedAt = now;
            asked.addAll(waiting);
            waiting.clear();
        }
        sentAt = now;
        return number;
    }

    /** The leader has answered with a read index. */
    public void onReadIndex(long answeredNumber, long readIndex) {
        if (answeredNumber == number) {
            asked.forEach(read -> answered.addLast(new Answered(read, readIndex, askedAt)));
            asked.clear();
        }
    }

    /** The leader could not provide a read index: refuses the reads that the request was for. */
    public void onRefused(long answeredNumber) {
        if (answeredNumber == number) {
            asked.forEach(read -> read.pendingRead().refuse());
            asked.clear();
        }
    }

    /**
     * Answers the reads whose read index is committed here.
     *
     * @param stateAge is updated with what the leader's answer proves about this server's state
     */
    public void committed(long commitIndex, StateAge stateAge) {
        while (!answered.isEmpty() && answered.peekFirst().readIndex() <= commitIndex) {
            Answered next = answered.removeFirst();
            stateAge.prove(next.askedAt(), next.readIndex());
            next.read().pendingRead().read(next.readIndex());
        }
    }

    /** Refuses the reads that arrived before {@code moment}. */
    public void expire(long moment) {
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
