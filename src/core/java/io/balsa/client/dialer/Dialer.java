package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Opens a client's links to servers. */
@FunctionalInterface
@InternalApi
public interface Dialer {
    Link dial(String address, ActorContext<?> context);

    /** Returns the target for a request that is sent now. A client inside a node keeps to that node's history. */
    default Target target(Target configured) {
        return configured;
    }

    /** Whether the links use connections, whose ends {@code ArteryLink#watchConnections} reports. */
    default boolean hasConnections() {
        return false;
    }
}
