package io.balsa.role.read;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.machine.apply.Applier;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Rpc;
import io.balsa.role.replication.LeaderLog;
import io.balsa.role.replication.Replication;
import io.balsa.role.state.Node;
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
@InternalApi
public final class LeaderReads {
    private static final long NONE = Long.MAX_VALUE;

    private final Node node;
    private final Replication replication;
    private final LeaderLog log;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Map<NodeId, ReadAwaitingIndex> followers = new TreeMap<>();
    private List<ReadAwaitingIndex> confirming = new ArrayList<>();
    private long round = NONE;
    private long readIndex;
    private boolean anyMayWaitForChange;

    /**
     * A read that waits for a confirmation round.
     *
     * @param since when the read arrived, in nanoseconds
     */
    private record Waiting(ReadAwaitingIndex pendingRead, long since) {}

    public LeaderReads(Node node, Replication replication, LeaderLog log) {
        this.node = node;
        this.replication = replication;
        this.log = log;
    }

    public boolean isIdle() {
        return round == NONE && waiting.isEmpty() && followers.isEmpty();
    }

    public void onQuery(QueryAwaitingIndex pendingQuery) {
        anyMayWaitForChange |= pendingQuery.query().waitMillis().isPresent();
        if (pendingQuery.query().consistency() == Consistency.LEASE) {
            replication.lease().use(node.clock().now());
        }
        if (log.hasCommittedFirst() && isLeadershipRecentlyConfirmed(pendingQuery.query())) {
            pendingQuery.read(node.commitIndex());
        } else {
            add(pendingQuery);
        }
    }

    /**
     * Whether the query can be answered without another confirmation round, because a recent round has confirmed this
     * leader. The clock is read after the query has arrived, and the commit index after the clock. So if this process
     * pauses anywhere in between, or before the answer leaves, the answer is still correct for the moment at which the
     * clock was read.
     */
    private boolean isLeadershipRecentlyConfirmed(ClientRequest.Query query) {
        long now = node.clock().now();
        return switch (query.consistency()) {
            case LEASE -> replication.holdsLease(now);
            case STALE -> replication.lease().isWithin(QueryAwaitingIndex.ageOnThisClock(node, query), now);
            case LINEARIZABLE -> false;
        };
    }

    public void onReadIndex(Rpc.ReadIndex.Request request) {
        followers.put(request.from(), new FollowerAwaitingIndex(node, request));
        proceed();
    }

    public void onBackup(AdminRequest.GetBackup request) {
        node.recorder().adminRequested(request, "backup");
        add(new BackupAwaitingIndex(node, request));
    }

    private void add(ReadAwaitingIndex pendingRead) {
        waiting.add(new Waiting(pendingRead, node.clock().now()));
        proceed();
    }

    /**
     * Begins a confirmation round for the waiting reads, if no other is in progress and the no-op of this term is
     * committed (§8). Then answers the reads whose round a majority has answered.
     */
    public void proceed() {
        boolean needRound = round == NONE && !(waiting.isEmpty() && followers.isEmpty());
        if (log.hasCommittedFirst() && needRound) {
            replication.confirmLeadership();
            round = replication.round();
            readIndex = node.commitIndex();
            confirming = gather();
        }
        if (replication.confirmedRound() >= round) {
            confirming.forEach(pendingRead -> pendingRead.read(readIndex));
            confirming = new ArrayList<>();
            round = NONE;
        }
    }

    /**
     * Refuses the reads that have waited for a round for two election timeouts. No round can begin before the first
     * entry of the term is committed, and that may take forever while heartbeats are answered.
     */
    public void expire() {
        long moment =
                node.clock().now() - 2 * node.clock().electionTimeout().max().toNanos();
        while (!waiting.isEmpty() && waiting.peekFirst().since() < moment) {
            waiting.removeFirst().pendingRead().refuse();
        }
    }

    /**
     * Refuses all reads, also those that wait for a change, because this server no longer leads. Records how recent the
     * last confirmed round proves this server's state to be, for later stale reads.
     */
    public void end() {
        if (anyMayWaitForChange) {
            node.workers().applier().tell(new Applier.LeadershipEnded());
        }
        confirming.addAll(gather());
        confirming.forEach(ReadAwaitingIndex::refuse);
        confirming = new ArrayList<>();
        round = NONE;
        if (log.hasCommittedFirst()) {
            replication.lease().prove(node.stateAge(), node.commitIndex());
        }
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
