package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.config.HeapDefaults;
import io.balsa.protocol.ClientRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the queries that a server has accepted and not yet answered, and their bytes. They wait until leadership is
 * confirmed, or are in the mailbox of the applier. The raft actor adds a query, and the actor that answers it
 * removes it.
 *
 * <p>Queries that wait for a change of the state are counted apart, with the same limits. So they never keep the server
 * from accepting others.
 */
@InternalApi
public final class UnansweredQueries {
    private static final long FEWEST_ANSWER_BYTES = 4 << 20;

    private final int most;
    private final long mostBytes;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * @param most largest number of query messages
     * @param mostBytes limit for the size of their queries; the message that exceeds it is still accepted
     */
    public UnansweredQueries(int most, long mostBytes) {
        this.most = most;
        this.mostBytes = mostBytes;
    }

    /** Returns how many queries may wait in this process by default, for machines that keep something for each. */
    public static int defaultLimit() {
        return HeapDefaults.ofThisProcess().pendingReads();
    }

    /** Returns whether no more queries may be accepted. */
    public boolean isFull() {
        return count.get() >= most || bytes.get() >= mostBytes;
    }

    /** Returns the number of open query messages. */
    public int count() {
        return count.get();
    }

    public void take(ClientRequest.Query query) {
        count.incrementAndGet();
        bytes.addAndGet(size(query));
    }

    /** Removes a query that was answered or rejected. */
    public void answered(ClientRequest.Query query) {
        count.decrementAndGet();
        bytes.addAndGet(-size(query));
    }

    /** Counts a query that begins to wait for a change. Returns false when no more may wait. */
    public boolean startWaiting(ClientRequest.Query query) {
        if (waiting.get() >= most || waitingBytes.get() >= mostBytes) {
            return false;
        }
        waiting.incrementAndGet();
        waitingBytes.addAndGet(size(query));
        return true;
    }

    /** Returns how many answers of a megabyte, each with a copy, may be in memory together. */
    public long largeAnswers() {
        return Math.max(4, mostBytes / (2 * 1024 * 1024));
    }

    /** Returns the limit for the bytes of answers that have not reached their clients. */
    public long answerBytes() {
        return Math.max(FEWEST_ANSWER_BYTES, mostBytes);
    }

    public void endWaiting(ClientRequest.Query query) {
        waiting.decrementAndGet();
        waitingBytes.addAndGet(-size(query));
    }

    /** Returns the number of queries that wait for a change. */
    public int waiting() {
        return waiting.get();
    }

    private static long size(ClientRequest.Query query) {
        long size = 0;
        for (byte[] one : query.queries()) {
            size += one.length;
        }
        return size;
    }
}
