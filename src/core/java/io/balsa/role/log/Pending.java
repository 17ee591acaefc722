package io.balsa.role.log;

import io.balsa.InternalApi;
import io.balsa.machine.apply.Applier;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The clients of a leader that wait for their entries to be committed. Each is kept with the index and term of its
 * entries, so that no client gets the outcome of another client's entry.
 */
@InternalApi
public final class Pending {
    private final Deque<Batch> batches = new ArrayDeque<>();
    private long bytes;

    /**
     * One client's request and the entries created from it.
     *
     * @param bytes the size that counts toward {@code raft.max-pending}
     * @param since when the entries were appended, ns
     */
    public record Batch(Applier.Waiting answer, long bytes, long since) {
        EntryId first() {
            return answer.first();
        }

        EntryId last() {
            return answer.last();
        }

        /** Tells the client that the outcome of its commands is unknown to this server. */
        void answerOutcomeUnknown() {
            answer.client()
                    .answer(new ClientReply.Rejected(answer.request(), Reason.LEADERSHIP_LOST, Optional.empty()));
        }
    }

    public void add(Batch batch) {
        batches.addLast(batch);
        bytes += batch.bytes();
    }

    public long bytes() {
        return bytes;
    }

    /** Removes and returns the requests of which at least the first entry is committed, in the order of the log. */
    public List<Batch> takeUpTo(long commitIndex) {
        List<Batch> committed = new ArrayList<>();
        while (!batches.isEmpty() && batches.peekFirst().first().index() <= commitIndex) {
            Batch batch = batches.removeFirst();
            bytes -= batch.bytes();
            committed.add(batch);
        }
        return committed;
    }

    /** Tells all remaining clients that the outcome is unknown: another leader may commit or delete their entries. */
    public void abandon() {
        batches.forEach(Batch::answerOutcomeUnknown);
        batches.clear();
        bytes = 0;
    }
}
