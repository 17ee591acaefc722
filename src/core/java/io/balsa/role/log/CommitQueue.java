package io.balsa.role.log;

import io.balsa.InternalApi;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.model.Entries;
import io.balsa.model.Invariant;
import io.balsa.model.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Hands committed entries to the state machine's actor, the applier, in the order of the log. Only a few messages are
 * in flight at a time. If entries are no longer in memory, the applier reads them from disk itself.
 */
@InternalApi
public final class CommitQueue {
    private static final int MAX_MESSAGES = 4;
    private static final int MAX_BYTES = 1024 * 1024;

    /** Applying more takes long enough to be worth waking the applier's own thread. */
    private static final int BRIEF_BYTES = 4 * 1024;

    private final ActorRef<ApplierMessage> applier;
    private final Consumer<ApplierMessage> briefly;
    private final RaftLog log;
    private final Deque<Pending.Batch> waiting = new ArrayDeque<>();
    private final Deque<Pending.Batch> unanswered = new ArrayDeque<>();
    private long commitIndex;
    private long sentIndex;
    private long applied;
    private long waitingBytes;
    private int inFlight;
    private boolean paused;

    /**
     * @param briefly sends the applier a few small entries
     * @param startIndex the index of the last entry in the snapshot that the state machine starts from, 0 without one
     */
    public CommitQueue(
            ActorRef<ApplierMessage> applier, Consumer<ApplierMessage> briefly, RaftLog log, long startIndex) {
        this.applier = applier;
        this.briefly = briefly;
        this.log = log;
        this.commitIndex = startIndex;
        this.sentIndex = startIndex;
        this.applied = startIndex;
    }

    public long commitIndex() {
        return commitIndex;
    }

    public long applied() {
        return applied;
    }

    /** The last entry that the applier has been given. A snapshot that reaches further can replace its state. */
    public long sentIndex() {
        return sentIndex;
    }

    /**
     * Whether this server needs a leader's snapshot up to this index. It does if the snapshot includes entries that are
     * not committed here. While the queue is paused for a refill, any snapshot beyond the applier's entries will do.
     */
    public boolean needsSnapshot(long index) {
        return index > (paused ? sentIndex : commitIndex);
    }

    public boolean isPaused() {
        return paused;
    }

    /** Gives the applier no more entries until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        advance();
    }

    /** The bytes of committed commands whose clients have no answer yet. */
    public long waitingBytes() {
        return waitingBytes;
    }

    /**
     * Commits all entries up to {@code index}.
     *
     * @param clients the waiting requests whose first entry is now committed
     */
    public void commit(long index, List<Pending.Batch> clients) {
        Invariant.check(index >= commitIndex, "commit index may not fall from %s to %s", commitIndex, index);
        Invariant.check(
                index <= log.last().index(), "commit index %s is after the end of the log %s", index, log.last());
        commitIndex = index;
        clients.forEach(client -> waitingBytes += client.bytes());
        waiting.addAll(clients);
        advance();
    }

    /** Replaces the state machine's state by a durable snapshot that reaches further than {@link #sentIndex} (§7). */
    public void install(Snapshot snapshot) {
        long index = snapshot.last().index();
        Invariant.check(index > sentIndex, "a snapshot up to %s would take back entry %s", index, sentIndex);
        commitIndex = Math.max(commitIndex, index);
        sentIndex = index;
        inFlight++;
        for (Pending.Batch client : waiting) {
            waitingBytes -= client.bytes();
            // This server committed the entries as leader, but will not apply them one by one.
            client.answerOutcomeUnknown();
        }
        waiting.clear();
        applier.tell(new Applier.Install(snapshot));
    }

    /** The applier has applied everything up to {@code index}. */
    public void onApplied(long index) {
        Invariant.check(index >= applied && index <= commitIndex, "applied %s, commit index %s", index, commitIndex);
        applied = index;
        inFlight--;
        while (!unanswered.isEmpty() && unanswered.peekFirst().last().index() <= index) {
            waitingBytes -= unanswered.removeFirst().bytes();
        }
        advance();
    }

    private void advance() {
        while (!paused && sentIndex < commitIndex && inFlight < MAX_MESSAGES) {
            List<Entries> blocks = log.blocks(sentIndex + 1, commitIndex, MAX_BYTES);
            if (blocks.isEmpty() && inFlight > 0) {
                return;
            }
            sentIndex = blocks.isEmpty()
                    ? lastReadableIndex()
                    : blocks.get(blocks.size() - 1).last().index();
            inFlight++;
            send(new Applier.Committed(sentIndex, blocks, answersUpTo(sentIndex)));
        }
    }

    private void send(Applier.Committed committed) {
        List<Entries> blocks = committed.blocks();
        if (blocks.size() == 1 && blocks.getFirst().bytes() <= BRIEF_BYTES) {
            briefly.accept(committed);
        } else {
            applier.tell(committed);
        }
    }

    /** The last committed entry that the applier can read from disk. Later ones are still in memory. */
    private long lastReadableIndex() {
        return Math.min(commitIndex, log.durable().index());
    }

    private List<Applier.Waiting> answersUpTo(long index) {
        List<Applier.Waiting> answers = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.peekFirst().first().index() <= index) {
            Pending.Batch batch = waiting.removeFirst();
            unanswered.addLast(batch);
            answers.add(batch.answer());
        }
        return answers;
    }
}
