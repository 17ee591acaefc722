package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.trace.RaftEvent;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The actor that passes the events of a node on to code that does not block. */
@InternalApi
public final class EventSubscriber {
    /** The size of the mailbox. Events are rare; if the listener hangs, further ones are dropped. */
    private static final int MAILBOX = 10_000;

    private EventSubscriber() {}

    /** Spawns the actor under this name. A node that is started afterwards has all of its events heard. */
    public static void spawn(ActorContext<?> context, String name, Consumer<RaftEvent> listener) {
        ActorRef<RaftEvent> subscriber = context.spawn(
                Behaviors.receive(RaftEvent.class)
                        .onMessage(RaftEvent.class, event -> {
                            listener.accept(event);
                            return Behaviors.same();
                        })
                        .build(),
                name,
                MailboxSelector.bounded(MAILBOX));
        Adapter.toClassic(context.getSystem()).eventStream().subscribe(Adapter.toClassic(subscriber), RaftEvent.class);
    }
}
