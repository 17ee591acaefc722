package io.balsa.protocol.reply;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.ClientReply.Status;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Replaces a reply that is too large to be sent, alone or with others. Its status is {@link Status#SETTLED}: the
 * command was applied.
 *
 * @param bytes the size of the reply
 * @param largest the largest content of a message, bytes
 */
@InternalApi
public record WithheldReply(long bytes, long largest) {
    private static final int LENGTH = 2 * Long.BYTES;

    /** The form in which it is sent among the replies. */
    public byte[] encode() {
        return ByteBuffer.allocate(LENGTH).putLong(bytes).putLong(largest).array();
    }

    /** The replacement of the reply to the command with this number, if its reply was withheld. */
    public static Optional<WithheldReply> in(ClientReply.Submitted submitted, int number) {
        byte[] reply = submitted.replies()[number];
        if (submitted.statuses()[number] != Status.SETTLED || reply.length != LENGTH) {
            return Optional.empty();
        }
        ByteBuffer sizes = ByteBuffer.wrap(reply);
        return Optional.of(new WithheldReply(sizes.getLong(), sizes.getLong()));
    }

    @Override
    public String toString() {
        if (bytes <= largest) {
            return "the server had no room for its answer of " + bytes + " bytes beside other large answers"
                    + " (raft.max-pending, raft.session.max-replies); send fewer such commands at a time";
        }
        return "its answer has " + bytes + " bytes, and a message of the servers may carry " + largest
                + " (pekko.remote.artery.advanced.maximum-large-frame-size)";
    }
}
