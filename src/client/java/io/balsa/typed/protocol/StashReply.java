package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The reply to a command that is stashed, and to the query for its answer as long as it is. Afterwards that query gets
 * the reply of the handler, or {@link #forgotten}.
 *
 * @param waitMillis how long the command stays stashed at most, from its first run on
 */
@InternalApi
public record StashReply(Ticket ticket, long waitMillis) {
    private static final byte MARK = '?';
    private static final int LENGTH = 1 + 3 * Long.BYTES;

    public byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .put(MARK)
                .putLong(ticket.index())
                .putLong(ticket.time())
                .putLong(waitMillis)
                .array();
    }

    /** Returns nothing for any other reply. */
    public static Optional<StashReply> in(byte[] reply) {
        if (reply.length != LENGTH || reply[0] != MARK) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(reply, 1, LENGTH - 1);
        return Optional.of(new StashReply(new Ticket(in.getLong(), in.getLong()), in.getLong()));
    }

    /** Returns the reply that says that the machine has neither the command nor its answer. */
    public static byte[] forgotten() {
        return new byte[] {MARK};
    }

    public static boolean isForgotten(byte[] reply) {
        return reply.length == 1 && reply[0] == MARK;
    }
}
