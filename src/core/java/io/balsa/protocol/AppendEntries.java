package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Sender;
import java.util.Optional;

/** Invoked by the leader to replicate log entries (§5.3); also used as heartbeat (§5.2). */
@InternalApi
public final class AppendEntries {
    private AppendEntries() {}

    /**
     * @param term the leader's term
     * @param previous the entry immediately preceding the new ones: {@code prevLogIndex} and {@code prevLogTerm}
     * @param block the encoded entries to store, empty for a heartbeat; see {@link #entries()}
     * @param leaderCommit the leader's {@code commitIndex}
     * @param round the leader's newest confirmation round in this term. A follower that has not answered this round yet
     *     answers at once, without waiting for its disk (§8, ReadIndex; check-quorum).
     * @param noLease true if no lease rests on this round, so that the follower need not promise to withhold its vote
     */
    public record Request(
            Sender sender,
            long term,
            EntryId previous,
            byte[] block,
            long leaderCommit,
            long round,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> noLease)
            implements Rpc.Request {

        public boolean asksForPromise() {
            return !noLease.orElse(false);
        }

        /**
         * Decodes the entries of the block and checks them.
         *
         * @throws CorruptEntryException when they were damaged in transit
         */
        public Entries entries() {
            return block.length == 0 ? Entries.EMPTY : Entries.decode(block);
        }
    }

    /**
     * @param term the term of the request, or the follower's newer term, for which it refuses the request
     * @param round the newest confirmation round that the follower has seen in this term; 0 when it refuses an older
     *     term
     * @param success whether the follower's log contains {@code previous}
     * @param previous the same as in the request
     * @param matchIndex on success: the last index up to which the follower's log agrees with the leader's and is on
     *     its synced disk
     * @param hint on refusal: the last entry of the follower that may agree with the leader's log; the leader need not
     *     try entries of a higher term (§5.3, accelerated)
     * @param promise only in the first answer to a round that asks for it; versions before 2.0.0 do not send it
     */
    public record Response(
            Sender sender,
            long term,
            long round,
            boolean success,
            EntryId previous,
            long matchIndex,
            EntryId hint,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Promise> promise)
            implements Rpc.Response {

        /** An answer that promises nothing. */
        public Response(
                Sender sender,
                long term,
                long round,
                boolean success,
                EntryId previous,
                long matchIndex,
                EntryId hint) {
            this(sender, term, round, success, previous, matchIndex, hint, Optional.empty());
        }
    }

    /**
     * A follower's promise to vote for no other server, even after a restart (thesis §6.4.1).
     *
     * @param millis its length on the follower's clock, from the arrival of the request
     * @param driftPercent the follower's {@code raft.read.clock-drift-percent}
     */
    public record Promise(long millis, int driftPercent) {}
}
