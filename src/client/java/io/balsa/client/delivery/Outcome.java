package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.WithheldReply;
import java.util.OptionalLong;

/**
 * The outcome of a request. Each request has exactly one of four outcomes.
 *
 * @param <T> type of the answer
 */
public sealed interface Outcome<T> {

    /** The request was carried out. */
    record Done<T>(T value) implements Outcome<T> {}

    /** The request was not carried out, and repeating it will not help. */
    record Refused<T>(Refusal refusal, String reason) implements Outcome<T> {
        /** Returns the outcome of a committed command that no replica has applied, in this attempt or another. */
        static <T> Refused<T> of(RefusedCommand command) {
            Refusal refusal = switch (command.cause()) {
                case QUOTA -> Refusal.QUOTA;
                case SKIPPED -> Refusal.SKIPPED;
                case SESSIONS_FULL -> Refusal.SESSIONS_FULL;
            };
            return new Refused<>(refusal, "not applied: " + command.problem() + "; " + command.nextStep());
        }

        /** Returns whether the refusal also holds for all earlier attempts, because the session has kept it. */
        boolean isKept() {
            return refusal == Refusal.QUOTA || refusal == Refusal.SKIPPED || refusal == Refusal.SESSIONS_FULL;
        }
    }

    /** The request was not carried out and never will be. Repeating it may help. */
    record Unavailable<T>(String reason) implements Outcome<T> {}

    /**
     * The request was sent but not confirmed. It may have been carried out, may be carried out later, or never.
     *
     * @param appliedAt index of the command in the log, if it was certainly applied and only its reply is too large to
     *     be sent
     */
    record Unknown<T>(String reason, OptionalLong appliedAt) implements Outcome<T> {
        public Unknown(String reason) {
            this(reason, OptionalLong.empty());
        }

        /** Returns the outcome of a command whose reply is too large for a message. */
        static <T> Unknown<T> withheld(long index, WithheldReply reply) {
            return new Unknown<>("it was applied at index " + index + ", but " + reply, OptionalLong.of(index));
        }
    }

    /**
     * Returns the outcome of a request that was never sent, because no server answers, or only servers of another
     * cluster.
     */
    static <T> Outcome<T> unsent(boolean foreign, String reason) {
        return foreign ? new Refused<>(Refusal.FOREIGN, reason) : new Unavailable<>(reason);
    }

    /** The reason why a request was refused. */
    enum Refusal {
        /** The session is unknown: it was closed, has expired, or was removed because too many were open. */
        SESSION_EXPIRED,
        /** A command with this sequence was answered before, and its reply is no longer kept. */
        SETTLED,
        /** The sequence is too far above the lowest one in use. */
        BEYOND_WINDOW,
        /** The command is larger than {@code raft.max-command-size}. */
        TOO_LARGE,
        /** The state machine failed to answer the query. */
        FAILED_QUERY,
        /** The servers do not support the request, or refuse this change of members or leader. */
        UNSUPPORTED,
        /** No server has the requested entries. */
        OUT_OF_RANGE,
        /** Every server that answers belongs to another cluster or group. */
        FOREIGN,
        /** The state has reached {@code raft.quota} or {@code raft.store.quota}, and the command could add to it. */
        QUOTA,
        /** The state machine failed on the command, and an operator had it skipped. */
        SKIPPED,
        /** The command could make its session hold something, and too many sessions do. */
        SESSIONS_FULL,
        /** The nodes do not accept the token or certificate of this client, or its role may not do this. */
        DENIED,
        /** The state machine has no reader of events with this name. */
        NO_READER,
        /** An operator has removed the set of shards. */
        SET_REMOVED;

        /**
         * Returns whether the nodes refuse the client as such, and not this particular request. Such a refusal may end
         * without any change in the program, when a proxy gets other rules or a secret has been rotated at both ends.
         */
        @InternalApi
        public boolean isOfClient() {
            return this == DENIED || this == FOREIGN;
        }
    }
}
