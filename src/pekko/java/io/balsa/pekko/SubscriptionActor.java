package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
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
    private final Connection connection;
    private final LogSubscription log;
    private final ActorRef<StatusReply<Committed>> subscriber;
    private boolean reading;

    private SubscriptionActor(ActorContext<Object> context, Connection connection, Subscribe request) {
        super(context);
        this.connection = connection;
        this.log = connection.subscribe(request.from());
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
                .onMessage(Committed.class, this::onEntries)
                .onMessage(Throwable.class, this::onFailure)
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .onSignal(PostStop.class, this::onStop)
                .build();
    }

    private Behavior<Object> read() {
        if (!reading) {
            reading = true;
            ActorRef<Done> next = getContext().getSelf().narrow();
            getContext()
                    .pipeToSelf(
                            log.next(BalsaStreams.WAIT),
                            (entries, failure) -> failure == null ? new Committed(entries, next) : failure);
        }
        return this;
    }

    private Behavior<Object> onEntries(Committed entries) {
        reading = false;
        if (entries.entries().isEmpty()) {
            return read();
        }
        subscriber.tell(StatusReply.success(entries));
        return this;
    }

    private Behavior<Object> onFailure(Throwable failure) {
        if (!Shutdown.isCauseOf(failure, connection)) {
            subscriber.tell(StatusReply.error(failure));
        }
        return Behaviors.stopped();
    }

    private Behavior<Object> onStop(PostStop signal) {
        log.close();
        return this;
    }
}
