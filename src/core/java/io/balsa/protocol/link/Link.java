package io.balsa.protocol.link;

import io.balsa.InternalApi;
import io.balsa.protocol.RaftMessage;

/**
 * A one-way connection to one server. It may lose, delay and reorder messages. Answers come over the receiver's own
 * link.
 *
 * <p>Between processes there are three ways to send, all over Artery. Within one process they are all the same. The
 * simulator has a link that injects faults.
 */
@InternalApi
public interface Link {
    /** Sends a small message on the connection that heartbeats use. */
    void tell(RaftMessage message);

    /** Sends a large message on a connection of its own, so that heartbeats never queue behind it. */
    default void bulk(RaftMessage message) {
        tell(message);
    }

    /** Sends a small message in a way that also reaches a server that has been stopped and started again. */
    default void probe(RaftMessage message) {
        tell(message);
    }

    /** The token that the peer must show in each of its messages; 0 where peers need not prove who they are. */
    default long pass() {
        return 0;
    }

    /** Whether only the peer can receive what is sent here, because its certificate was seen at the other end. */
    default boolean isProven() {
        return false;
    }
}
