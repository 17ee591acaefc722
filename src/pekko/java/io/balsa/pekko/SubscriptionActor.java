package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.EntryReader;
import io.balsa.model.Entries;
import io.balsa.pekko.BalsaMessages.Committed;
import io.balsa.pekko.BalsaMessages.Subscribe;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.StatusReply;

/** Sends committed entries to one subscriber, and waits for its {@link Done} after each block. */
final class SubscriptionActor extends AbstractBehavior<Object> {
    private final EntryReader reader;
    private final ActorRef<StatusReply<Committed>> subscriber;
    private boolean reading;

    private SubscriptionActor(ActorContext<Object> context, Connection connection, Subscribe request) {
        super(context);
        this.reader = EntryReader.open(connection, request.from());
        this.subscriber = request.subscriber();
        context.watch(subscriber);
    }

    static Behavior<Object> create(Connection connection, Subscribe request) {
        return Behaviors.setup(context -> new SubscriptionActor(context, connection, request).read());
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Done.class, done -> read())
                .onMessage(Entries.class, this::onEntries)
                .onMessage(Throwable.class, this::onFailure)
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .onSignal(PostStop.class, this::onStop)
                .build();
    }

    private Behavior<Object> read() {
        if (!reading) {
            reading = true;
            getContext().pipeToSelf(reader.read(), (entries, failure) -> failure == null ? entries : failure);
        }
        return this;
    }

    private Behavior<Object> onEntries(Entries entries) {
        reading = false;
        subscriber.tell(StatusReply.success(
                new Committed(entries.toList(), getContext().getSelf().narrow())));
        return this;
    }

    private Behavior<Object> onFailure(Throwable failure) {
        subscriber.tell(StatusReply.error(failure));
        return Behaviors.stopped();
    }

    private Behavior<Object> onStop(PostStop signal) {
        reader.close();
        return this;
    }
}
