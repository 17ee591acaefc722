package io.balsa.protocol.reply;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import java.util.Optional;

/** The answers of servers to clients. */
@InternalApi
public sealed interface ClientReply {
    long request();

    /** The result of one command of a session. */
    enum Status {
        /** Committed and applied, now or by an earlier request with the same sequence. */
        DONE,
        /** Not applied, and never will be: the session is unknown. It was closed, has expired, or was evicted. */
        SESSION_EXPIRED,
        /**
         * Not applied by this request: the client acknowledged its reply before, and the reply is no longer kept. Or
         * applied, now or before, with a reply that is too large to be sent: see {@link WithheldReply}.
         */
        SETTLED,
        /** Not applied by this request: the sequence is too far above the lowest unacknowledged one. */
        BEYOND_WINDOW
    }

    /** Why a request was not served. */
    enum Reason {
        /** This server is not the leader. The reply contains the leader's address, if it is known. Nothing was done. */
        NOT_LEADER,
        /**
         * Too many requests are in progress, or an earlier command of the session is missing. Nothing was done; try
         * again later.
         */
        BUSY,
        /** The disk is full. Nothing was done. */
        STORAGE_FULL,
        /**
         * The server stopped being leader before it knew the outcome, or has no room for the replies now. The commands
         * may or may not be applied; a repetition in the same session finds out.
         */
        LEADERSHIP_LOST,
        /** The request was meant for another cluster or group. Nothing was done. */
        FOREIGN,
        /**
         * Larger than {@code raft.max-command-size}, or the answers to queries or to repeated commands are too large
         * together. Nothing was done.
         */
        TOO_LARGE,
        /** The state machine failed to answer a query. Nothing was changed. */
        REFUSED,
        /** This server does not support the request. Nothing was done. */
        UNSUPPORTED,
        /** The wanted entries are no longer, or not yet, in this server's log. */
        OUT_OF_RANGE
    }

    /**
     * The results of the commands of a {@code ClientRequest.Submit}, in the same order.
     *
     * @param indexes the index of each command in the log; if it was sent more than once, the index at which it was
     *     first applied
     * @param replies the state machine's reply; empty unless {@link Status#DONE}, or a {@link WithheldReply}
     */
    record Submitted(long request, Status[] statuses, long[] indexes, byte[][] replies) implements ClientReply {}

    /**
     * @param expireAfterMillis how long the session lives without a command, in log time. Clusters below format level 3
     *     do not send it, and have no named state machines
     */
    record SessionOpened(long request, long session, Optional<Long> expireAfterMillis) implements ClientReply {}

    record SessionClosed(long request) implements ClientReply {}

    /**
     * The answers to a {@code ClientRequest.Query}, in the same order.
     *
     * @param consistency the consistency of the answers; for stale ones only the index shows how old they are
     * @param appliedIndex the last entry applied to the state that they were answered from
     */
    record Queried(long request, Consistency consistency, long appliedIndex, byte[][] answers) implements ClientReply {}

    /**
     * The state of this server is older than the query allows, and it could not reach a leader to update it. Nothing
     * was done.
     *
     * @param ageMillis how long ago its state was certainly the newest, as far as it knows; {@link Long#MAX_VALUE} when
     *     it has not known since its start
     */
    record TooOld(long request, long ageMillis) implements ClientReply {}

    /**
     * @param leader the address of the leader, when the server knows one
     */
    record Rejected(
            long request,
            Reason reason,
            @JsonProperty(required = true) Optional<String> leader) implements ClientReply {}
}
