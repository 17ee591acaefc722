package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The requests of clients to a server. Every request carries a number that its answer repeats.
 *
 * <p>A server that cannot serve a request answers with {@link ClientReply.Rejected}; it never drops a request silently.
 *
 * <p>The {@code timeoutMillis} of a request say how long its sender still waits for the answer, from the moment of
 * sending. They are empty when the sender does not say, as clients of earlier releases do.
 */
@InternalApi
public sealed interface ClientRequest extends RaftMessage {
    /**
     * The bytes by which a command may exceed {@code raft.max-command-size}. That setting limits the value that users
     * store; the command also holds the value's key and what the state machine adds.
     */
    int ROOM = Request.ROOM;

    Target target();

    /** Chosen by the client, unique among its unanswered requests. */
    long request();

    Client client();

    /**
     * Commands with consecutive sequences of one session; answered together by {@link ClientReply.Submitted}.
     *
     * @param session from {@link OpenSession}, or 0 for commands without a session, which must not be sent again
     * @param firstSequence the sequence of the first command, 1 and up; 0 without a session
     * @param firstUnacknowledged the client will not ask again for a reply below this sequence; 0 when it does not say
     * @param inOrder whether the commands are rejected as busy until all sequences from {@code firstUnacknowledged} up
     *     to them are applied. Only a client that repeats its lowest sequences first may ask for that
     */
    record Submit(
            Target target,
            long request,
            Client client,
            long session,
            long firstSequence,
            long firstUnacknowledged,
            byte[][] commands,
            Optional<Long> timeoutMillis,
            Optional<Boolean> inOrder)
            implements ClientRequest {
        public Submit {
            requireNoNulls(commands);
        }
    }

    /**
     * Asks for a new session; answered by {@link ClientReply.SessionOpened}.
     *
     * @param expireAfterMillis how long the session lives without a command, at most {@code raft.session.expire-after};
     *     empty for that time. Servers that do not know this field take the longest time
     */
    record OpenSession(
            Target target, long request, Client client, Optional<Long> expireAfterMillis, Optional<Long> timeoutMillis)
            implements ClientRequest {}

    /** Ends a session; answered by {@link ClientReply.SessionClosed}. */
    record CloseSession(Target target, long request, Client client, long session) implements ClientRequest {}

    /**
     * Queries of the same consistency; answered together by {@link ClientReply.Queried}, or refused together by
     * {@link ClientReply.TooOld}.
     *
     * @param maxAgeMillis the largest age of the state that may answer a stale query: it contains everything that was
     *     committed this many milliseconds before the query arrived; {@link #ANY_AGE} for no limit
     * @param waitMillis how long the server may wait for a change before it answers, if the state machine knows for
     *     which one; at most {@link #LONGEST_WAIT}. Only for a message with a single query, and for a {@link
     *     WaitingList}. Servers that do not know this field answer at once
     * @param marksAllShards true; only a client before 1.3.0 leaves it out, and is refused
     */
    record Query(
            Target target,
            long request,
            Client client,
            Consistency consistency,
            long maxAgeMillis,
            byte[][] queries,
            Optional<Long> waitMillis,
            Optional<Long> timeoutMillis,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> marksAllShards)
            implements ClientRequest {
        /** No limit on the age. */
        public static final long ANY_AGE = Request.Query.ANY_AGE;

        /** The longest time that a server waits before it answers. */
        public static final Duration LONGEST_WAIT = Request.Query.LONGEST_WAIT;

        public Query {
            requireNoNulls(queries);
        }

        /** Whether this is a stale query with a limit on the state's age. */
        public boolean hasMaxAge() {
            return consistency == Consistency.STALE && maxAgeMillis != ANY_AGE;
        }
    }

    /**
     * Asks for all committed entries from {@code from} on, in {@link Subscription.Deliver} messages.
     *
     * @param from the first index wanted, 1 and up; must still be in the log. 0 is rejected, and ends the
     *     subscription that this subscriber has
     * @param subscriber must confirm what it has processed with {@link Subscription.Processed}
     */
    record Subscribe(Target target, long request, Client client, long from, ActorRef<Subscription.Deliver> subscriber)
            implements ClientRequest {}

    /** Refuses a malformed request while it is decoded, before the server has done anything with it. */
    private static void requireNoNulls(byte[][] parts) {
        for (byte[] part : parts) {
            Objects.requireNonNull(part, "a command or query is missing");
        }
    }
}
