package io.balsa.protocol;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;

/**
 * What a client asks of a cluster, whichever way it travels. The records of the same names in {@code ClientRequest}
 * explain the components; they add the actors that get the answer.
 */
@InternalApi
public sealed interface Request {
    /** The bytes by which a command may exceed {@code raft.max-command-size}. */
    int ROOM = 8 * 1024;

    /** The largest message, in bytes, that may share a connection with heartbeats. A larger one takes another. */
    int SMALL = 64 * 1024;

    /** Returns whether the leader may keep this request until the state changes. */
    default boolean mayWait() {
        return this instanceof Query query && query.waitMillis().orElse(0L) > 0;
    }

    /** Commands with consecutive sequences of one session. */
    record Submit(long session, long firstSequence, long firstUnacknowledged, byte[][] commands, boolean inOrder)
            implements Request {
        /** Asks for order if it says which replies are acknowledged. */
        public Submit(long session, long firstSequence, long firstUnacknowledged, byte[][] commands) {
            this(session, firstSequence, firstUnacknowledged, commands, firstUnacknowledged > 0);
        }
    }

    /** Asks for a new session. */
    record OpenSession(Optional<Long> expireAfterMillis) implements Request {}

    /** Ends a session. */
    record CloseSession(long session) implements Request {}

    /**
     * Queries of the same consistency.
     *
     * @param anyServer whether a server that does not lead may answer
     * @param marksAllShards false only for a client before 1.3.0, which is refused
     */
    record Query(
            Consistency consistency,
            long maxAgeMillis,
            boolean anyServer,
            byte[][] queries,
            Optional<Long> waitMillis,
            boolean marksAllShards)
            implements Request {
        /** No limit on the age. */
        public static final long ANY_AGE = Long.MAX_VALUE;

        /** The longest time that a server waits before it answers. */
        public static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

        /** Creates the queries of a client of this version. */
        public Query(
                Consistency consistency,
                long maxAgeMillis,
                boolean anyServer,
                byte[][] queries,
                Optional<Long> waitMillis) {
            this(consistency, maxAgeMillis, anyServer, queries, waitMillis, true);
        }

        /** Returns linearizable queries that let the leader wait for a change. */
        public static Query waiting(long millis, byte[]... queries) {
            return waiting(Consistency.LINEARIZABLE, millis, queries);
        }

        /** Returns queries that let the leader wait for a change. */
        public static Query waiting(Consistency consistency, long millis, byte[]... queries) {
            return new Query(consistency, ANY_AGE, false, queries, Optional.of(millis));
        }
    }
}
