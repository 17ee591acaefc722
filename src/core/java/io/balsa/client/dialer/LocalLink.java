package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import org.apache.pekko.actor.typed.ActorRef;

/** A link to a server in the same actor system. Messages are not encoded, and none is lost. */
@InternalApi
public record LocalLink(ActorRef<RaftMessage> server) implements Link {
    @Override
    public void tell(RaftMessage message) {
        server.tell(message);
    }
}
