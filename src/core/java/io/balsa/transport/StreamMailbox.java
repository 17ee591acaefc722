package io.balsa.transport;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.platform.PekkoVersions;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import scala.Option;

/**
 * Creates the mailboxes of the actors that run Pekko's streams: an {@link InboundQueue} for Artery's streams, and
 * Pekko's usual mailbox for others. Pekko creates this class because of {@code pekko.stream.materializer.mailbox} in
 * balsa-pekko.conf.
 */
@InternalApi
public final class StreamMailbox implements MailboxType {
    /** The first word in the names of actors that run Artery's streams, including those of connections. */
    static final String OF_ARTERY = "remote";

    /**
     * Called by Pekko. Uses none of the parameters.
     *
     * @param settings settings of the actor system
     * @param config configuration of this type of mailbox
     */
    public StreamMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        boolean watched = PekkoVersions.streamsLink()
                && owner.isDefined()
                && system.isDefined()
                && owner.get().path().name().startsWith(OF_ARTERY + "-");
        return watched ? new InboundQueue(PeerPort.of(system.get())) : new NodeMessageQueue();
    }
}
