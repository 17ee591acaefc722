package io.balsa.lock.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;

/**
 * The reply to a {@link LockCommand} or a {@link LockQuery.Await}. It is encoded as the status, the fence and the
 * count.
 *
 * @param fence the fence of the hold when it is {@link Status#GRANTED}; otherwise 0
 * @param count depends on the status; 0 for those that do not mention it
 */
@InternalApi
public record LockReply(Status status, long fence, int count) {

    /** The result of a command or query. The numbers are used in encoded replies. */
    public enum Status {
        /** The owner holds the permits. The count says how often it has acquired them and must release them. */
        GRANTED(0),
        /** The owner is in the queue. The count is its place, from 1 on. */
        WAITING(1),
        /** The permits are not free, and the owner did not want to wait. */
        TAKEN(2),
        /** One acquisition has ended, or the owner has left the queue. The count says how many are left. */
        RELEASED(3),
        /**
         * The owner does not hold the name. Except in the reply to a {@link LockCommand.Announce}, it does not wait for
         * it either.
         */
        NOT_HELD(4),
        /**
         * The name is in use with another limit, or the owner already holds or waits for another number of permits.
         */
        OTHER_LIMIT(5),
        /** The command was sent without a session. */
        NO_SESSION(6),
        /**
         * The bytes are not a command or query of this version, or a component is not in its range. The count is 1 if
         * the tag of the name belongs to another shard.
         */
        MALFORMED(7),
        /** The command was carried out. */
        DONE(8);

        private static final Status[] ALL = values();

        private final int number;

        Status(int number) {
            this.number = number;
        }
    }

    /** The reply to an acquisition of a name whose tag belongs to another shard. Older clients ignore the count. */
    public static final LockReply FOREIGN_TAG = new LockReply(Status.MALFORMED, 0, 1);

    public static LockReply of(Status status) {
        return new LockReply(status, 0, 0);
    }

    public byte[] encode() {
        return begin(status).number(fence).integer(count).end();
    }

    /**
     * Decodes a reply from {@link #encode}.
     *
     * @throws LockFormatException when the bytes are anything else
     */
    public static LockReply decode(byte[] bytes) throws LockFormatException {
        return ByteReader.decode(
                bytes, LockFormatException::new, in -> new LockReply(status(in), in.number(), in.integer()));
    }

    /** Begins a reply or the answer to a query, with its status. */
    static ByteWriter begin(Status status) {
        return new ByteWriter().octet(status.number);
    }

    /** Reads what {@link #begin} has written. */
    static Status status(ByteReader<LockFormatException> in) throws LockFormatException {
        return in.oneOf(Status.ALL, status -> status.number, "status");
    }
}
