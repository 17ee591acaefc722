package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.config.ActorSystemCheck;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.link.Link;
import io.balsa.transport.PeerPortCheck;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Connects to servers over Artery. The actor system may belong to the application. */
@InternalApi
public final class RemoteDialer implements Dialer {
    /**
     * @throws io.balsa.config.BadConfigException when the actor system's use of TLS does not match its own {@code
     *     raft.tls.enabled}
     */
    @Override
    public Link dial(String address, ActorContext<?> context) {
        ActorSystemCheck.requireClient(context.getSystem().settings().config());
        PeerPortCheck.require(context.getSystem());
        return ArteryLink.to(address, context);
    }

    @Override
    public boolean hasConnections() {
        return true;
    }
}
