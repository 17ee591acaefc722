package io.balsa.protocol.link;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * A link over Pekko Remote Artery. It addresses the server by its configured path, without the uid of one incarnation,
 * so that it survives a restart of the server. After a graceful stop of the server Artery quarantines the association;
 * sending to a selection opens it again.
 */
@InternalApi
public final class ArteryLink implements Link {
    /**
     * The name of the server's child that receives large messages and forwards them. Its path is listed as a
     * large-message destination.
     */
    public static final String BULK = "bulk";

    private final ActorRef<RaftMessage> small;
    private final ActorRef<RaftMessage> large;
    private final ActorSelection selection;

    private ArteryLink(ActorRef<RaftMessage> small, ActorRef<RaftMessage> large, ActorSelection selection) {
        this.small = small;
        this.large = large;
        this.selection = selection;
    }

    /**
     * @param address of the server, such as {@code pekko://raft@127.0.0.1:7051/user/raft}
     */
    public static Link to(String address, ActorContext<?> context) {
        String canonical = HostName.canonicalIn(address);
        return canonical.equals(address)
                ? spelled(address, context).link()
                : new HostSpellingLink(spelled(address, context), spelled(canonical, context));
    }

    /** Tells an actor from now on when the connection from another process has ended. */
    public static void watchConnections(ActorRef<Local.ConnectionClosed> watcher, ActorContext<?> context) {
        Adapter.toClassic(context.getSystem())
                .eventStream()
                .subscribe(Adapter.toClassic(watcher), Local.ConnectionClosed.class);
    }

    private static HostSpellingLink.Spelling spelled(String address, ActorContext<?> context) {
        ActorSelection selection = Adapter.toClassic(context).actorSelection(address);
        if (selection.anchorPath().address().hasLocalScope()) {
            return new HostSpellingLink.Spelling(new SelectionLink(selection), selection);
        }
        ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
        Link link = new ArteryLink(
                resolver.resolveActorRef(address), resolver.resolveActorRef(address + "/" + BULK), selection);
        return new HostSpellingLink.Spelling(link, selection);
    }

    @Override
    public void tell(RaftMessage message) {
        small.tell(message);
    }

    @Override
    public void bulk(RaftMessage message) {
        large.tell(message);
    }

    @Override
    public void probe(RaftMessage message) {
        select(selection, message);
    }

    private static void select(ActorSelection server, RaftMessage message) {
        server.tell(message, org.apache.pekko.actor.ActorRef.noSender());
    }

    /**
     * A server in this same actor system. It is always addressed by a selection: a reference that is resolved before
     * the server is started would never reach it.
     */
    private record SelectionLink(ActorSelection server) implements Link {
        @Override
        public void tell(RaftMessage message) {
            select(server, message);
        }
    }
}
