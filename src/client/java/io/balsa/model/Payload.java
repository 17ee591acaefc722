package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;

/** The content of an entry. Each kind has a number that is part of the format on the wire and on disk. */
@InternalApi
public sealed interface Payload {

    /**
     * The first entry of every leader's term. When it is committed, so are all entries before it (§8, §5.4.2). A leader
     * also appends one to bring the log time or the date into the log.
     *
     * @param date for Balsa's own use
     */
    record NoOp(Optional<DateStamp> date) implements Payload {

        /** An entry without a date. */
        public NoOp() {
            this(Optional.empty());
        }

        @Override
        public String toString() {
            return "NoOp[" + date.map(DateStamp::toString).orElse("") + "]";
        }
    }

    /**
     * A command for the state machine.
     *
     * @param session the client session that the command belongs to; 0 for a command without one (§8)
     * @param sequence its number within the session, 1 and up; 0 without a session
     * @param firstUnacknowledged the lowest sequence whose reply the client may still ask for; 0 when it does not say.
     *     The command is applied only after all sequences from this one on, unless the number is negated
     * @param command the input of the state machine
     */
    record Command(long session, long sequence, long firstUnacknowledged, byte[] command) implements Payload {}

    /**
     * Opens a client session (thesis §6.3).
     *
     * <p>The limits are part of the entry, because all replicas must decide alike whatever their own settings are. The
     * session's id is part of it too. The leader draws it at random, because a client that could guess the id could use
     * up the session's sequences.
     *
     * @param id of the session; 0 in entries of earlier versions, where the id is the entry's index
     * @param maxSessions how many sessions may be open at once before the least recently used is evicted
     * @param window how many sequences above the lowest kept one a session may use
     * @param expireAfterMillis how much log time may pass from one command of the session to the next
     * @param maxReplyBytes how large all kept replies may be before the least recently used sessions are evicted
     */
    record OpenSession(long id, int maxSessions, int window, long expireAfterMillis, long maxReplyBytes)
            implements Payload {
        /** No limit. */
        public static final long UNLIMITED = Long.MAX_VALUE;

        /** The limits of an entry of earlier versions: the session never expires, and replies may have any size. */
        public OpenSession(int maxSessions, int window) {
            this(0, maxSessions, window, UNLIMITED, UNLIMITED);
        }

        /**
         * Makes a session id from a random number. All ids have the same length, and none exceeds 2^53, up to which
         * JavaScript represents integers exactly.
         */
        public static long id(long random) {
            return (1L << 52) | (random >>> 12);
        }

        /** The id of the session that the entry at {@code index} opens. */
        public long idAt(long index) {
            return id == 0 ? index : id;
        }
    }

    /** Closes a client session and deletes its replies. */
    record CloseSession(long session) implements Payload {}

    /** A new configuration. A server uses it as soon as it is in its log, committed or not (§6). */
    record Reconfigure(Configuration configuration) implements Payload {}

    /** Makes every member digest its state at this index, so that the replicas can be compared. Format level 4. */
    record Verify() implements Payload {}
}
