package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.ClientReply;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The addresses that a client wants its answers sent to.
 *
 * @param ref for small answers
 * @param bulk for answers above {@link #SMALL} bytes; its path is listed in {@code large-message-destinations}
 */
@InternalApi
public record Client(ActorRef<ClientReply> ref, ActorRef<ClientReply> bulk) {
    /** The largest message, in bytes, that may share a connection with heartbeats. */
    public static final int SMALL = Request.SMALL;

    /** Sends an answer of about {@code bytes} bytes. */
    public void answer(ClientReply reply, long bytes) {
        (bytes > SMALL ? bulk : ref).tell(reply);
    }

    public void answer(ClientReply reply) {
        ref.tell(reply);
    }
}
