package io.balsa.role.command;

import io.balsa.InternalApi;
import io.balsa.machine.apply.Applier;
import io.balsa.model.Entries;
import io.balsa.model.Payload;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Urgency;
import io.balsa.role.log.Pending;
import io.balsa.role.replication.LeaderLog;
import io.balsa.role.state.Node;
import java.util.List;

/** The requests of clients that a leader turns into entries, from their arrival until they are committed (§5.3, §8). */
@InternalApi
public final class Proposals {
    private final Node node;
    private final LeaderLog log;
    private final Pending pending = new Pending();
    private final Backlog backlog;
    private final Urgency urgency;

    public Proposals(Node node, LeaderLog log, Urgency urgency) {
        this.node = node;
        this.log = log;
        this.backlog = new Backlog(urgency);
        this.urgency = urgency;
    }

    /**
     * Returns the content of a request's entries. A command waits for others of its session only if its client asks for
     * that, and it is not urgent.
     */
    public List<Payload> payloadsOf(ClientRequest.Submit request) {
        boolean isBehindOthers =
                request.firstUnacknowledged() > 0 && request.firstUnacknowledged() < request.firstSequence();
        boolean mayOvertake = isBehindOthers
                && keepsOrder()
                && (!request.inOrder().orElse(false) || urgency.isUrgent(request.commands()));
        return ClientPayloads.of(request, mayOvertake);
    }

    private boolean keepsOrder() {
        return node.committedConfiguration().rules().keepsOrder();
    }

    /**
     * Appends the entries of a request, whose client then waits for them. Returns false if the leader is too busy.
     *
     * @param onlyIfUrgent whether the leader counts as busy whatever its backlog is
     * @param withheldRoom see {@link Applier.Waiting}
     */
    public boolean append(ClientRequest request, List<Payload> payloads, boolean onlyIfUrgent, long withheldRoom) {
        long now = node.clock().now();
        backlog.advance(node.commitIndex(), node.commitQueue().applied(), now);
        Backlog.Verdict verdict = backlog.judge(request, onlyIfUrgent || isFull(), now);
        if (verdict == Backlog.Verdict.BUSY) {
            return false;
        }
        Entries block = log.append(payloads);
        backlog.add(request, verdict, block, now);
        log.time().requestedAt(block.timeAt(block.last().index()));
        Applier.Waiting answer =
                new Applier.Waiting(block.first(), block.last(), request.client(), request.request(), withheldRoom);
        pending.add(new Pending.Batch(answer, block.bytes(), node.clock().now()));
        return true;
    }

    /** Whether the commands without an answer have reached {@code raft.max-pending}. */
    public boolean isFull() {
        return unappliedBytes() >= node.settings().limits().maxPendingBytes();
    }

    public long unappliedBytes() {
        return pending.bytes() + node.commitQueue().waitingBytes();
    }

    /** The bytes of the commands that are not committed yet. */
    public long pendingBytes() {
        return pending.bytes();
    }

    /** Removes, measures and returns the requests that a commit up to this index is about to reach. */
    public List<Pending.Batch> takeUpTo(long index) {
        List<Pending.Batch> committed = pending.takeUpTo(index);
        // Entries of earlier terms were counted by the leaders that created them.
        node.measures().committedEntries(index - Math.max(node.commitIndex(), log.firstOfTerm() - 1));
        long now = node.clock().now();
        backlog.advance(index, node.commitQueue().applied(), now); // their wait for the state machine begins now
        committed.forEach(batch -> node.measures().committed(now - batch.since()));
        return committed;
    }

    /** Tells all clients that wait that the outcome is unknown. */
    public void abandon() {
        pending.abandon();
    }
}
