package io.balsa.client.bundle;

import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** A link whose messages pass the {@link Bundler} of the actor system. */
public final class BundlingLink implements Link {
    /** The most bytes of commands in a request that may be bundled. No server refuses so few as too large. */
    public static final int LARGEST_PART = ClientRequest.ROOM;

    private static final ExtensionId<Shared> SHARED = new ExtensionId<>() {
        /** The bundler runs on the threads of the transport, which each of its messages would wake anyway. */
        @Override
        public Shared createExtension(ActorSystem<?> system) {
            return new Shared(system.systemActorOf(
                    Bundler.create(), Bundler.NAME, DispatcherSelector.fromConfig("pekko.actor.internal-dispatcher")));
        }
    };

    private final Link link;
    private final ActorRef<Object> bundler;

    private record Shared(ActorRef<Object> bundler) implements Extension {}

    BundlingLink(Link link, ActorRef<Object> bundler) {
        this.link = link;
        this.bundler = bundler;
    }

    /**
     * @param link requests are bundled with those over equal links
     */
    public static Link over(Link link, ActorSystem<?> system) {
        return new BundlingLink(link, SHARED.apply(system).bundler());
    }

    /** Sends commands to a server that can read bundles, in order with the requests of {@link #tell}. */
    public void bundle(ClientRequest.Submit submit) {
        bundler.tell(new Bundler.Commands(link, submit));
    }

    @Override
    public void tell(RaftMessage message) {
        bundler.tell(
                message instanceof AdminRequest.GetStatus question
                        ? new Bundler.Question(link, false, question)
                        : new Bundler.Alone(link, false, message));
    }

    @Override
    public void bulk(RaftMessage message) {
        bundler.tell(new Bundler.Alone(link, true, message));
    }

    @Override
    public void probe(RaftMessage message) {
        if (message instanceof AdminRequest.GetStatus question) {
            bundler.tell(new Bundler.Question(link, true, question));
        } else {
            link.probe(message);
        }
    }
}
