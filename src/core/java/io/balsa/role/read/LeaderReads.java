package io.balsa.role.read;

import io.balsa.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Linearizable reads on a leader (§8, thesis §6.4). A read is answered once a majority has confirmed, in a round that
 * began after the read arrived, that this server is still the leader. It must then see everything that was committed
 * when the round began.
 *
 * <p>Reads that arrive together share one round, and only one round is in progress at a time. A follower's request for
 * a read index is treated like a read. When a follower sends another one, its earlier request is dropped, so that there
 * is at most one for each follower.
 */
public final class LeaderReads {
    private static final long NONE = Long.MAX_VALUE;

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Map<NodeId, ReadAwaitingIndex> followers = new TreeMap<>();
    private List<ReadAwaitingIndex> confirming = new ArrayList<>();
    private long round = NONE;
    private long readIndex;

    /**
     * @param since when the read arrived, ns
     */
    private record Waiting(ReadAwaitingIndex pendingRead, long since) {}

    public void add(ReadAwaitingIndex pendingRead, long now) {
        waiting.add(new Waiting(pendingRead, now));
    }

    /** Adds a follower's request for a read index. */
    public void add(NodeId follower, ReadAwaitingIndex pendingRead) {
        followers.put(follower, pendingRead);
    }

    /** Whether reads are waiting and no round is in progress. */
    public boolean needRound() {
        return round == NONE && !(waiting.isEmpty() && followers.isEmpty());
    }

    /**
     * Begins a round for all reads that are waiting. Its messages must have been sent after the reads arrived.
     *
     * @param commitIndex the leader's present commit index, which includes everything that the reads must see
     */
    public void begin(long newRound, long commitIndex) {
        round = newRound;
        readIndex = commitIndex;
        confirming = gather();
    }

    /** A majority has answered {@code confirmed} or a later round: answers the reads of this and earlier rounds. */
    public void confirm(long confirmed) {
        if (confirmed < round) {
            return;
        }
        confirming.forEach(pendingRead -> pendingRead.read(readIndex));
        confirming = new ArrayList<>();
        round = NONE;
    }

    /**
     * Refuses the reads that have waited for a round since before {@code moment}. No round can begin before the first
     * entry of the term is committed, and that may take forever while heartbeats are answered.
     */
    public void expire(long moment) {
        while (!waiting.isEmpty() && waiting.peekFirst().since() < moment) {
            waiting.removeFirst().pendingRead().refuse();
        }
    }

    /** Refuses all reads, because this server no longer leads. */
    public void refuse() {
        confirming.addAll(gather());
        confirming.forEach(ReadAwaitingIndex::refuse);
        confirming = new ArrayList<>();
        round = NONE;
    }

    private List<ReadAwaitingIndex> gather() {
        List<ReadAwaitingIndex> gathered = new ArrayList<>(waiting.size() + followers.size());
        waiting.forEach(read -> gathered.add(read.pendingRead()));
        gathered.addAll(followers.values());
        followers.clear();
        waiting.clear();
        return gathered;
    }
}
