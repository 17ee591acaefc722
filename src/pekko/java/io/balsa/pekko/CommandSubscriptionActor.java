package io.balsa.pekko;

import io.balsa.threads.QueuedLogger;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.slf4j.Logger;

/**
 * Sends the commands of a {@link CommandSource} to one subscriber, and waits for the confirmation of each. The stream
 * ends with this actor.
 *
 * @param <C> the type of the commands
 */
final class CommandSubscriptionActor<C> extends AbstractBehavior<Object> {
    static final Duration WARN_AFTER = Duration.ofSeconds(30);

    private static final String NAME = "commands-";
    private static final Logger LOG = QueuedLogger.of(Balsa.class);

    private final TimerScheduler<Object> timers;
    private final SubscribeToCommands<C> request;
    private final SinkQueueWithCancel<CommittedCommand<C>> commands;

    private CompletableFuture<Optional<CommittedCommand<C>>> fetch;

    /** How many deliveries the subscriber has confirmed. */
    private long confirmed;

    /** @param failure null when {@link #fetch} has a result */
    private record Fetched(Throwable failure) {}

    /** @param number counts the deliveries from 1 on */
    private record Confirmed(long number) {}

    private record Overdue(long index) {}

    private CommandSubscriptionActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            SubscribeToCommands<C> request,
            SinkQueueWithCancel<CommittedCommand<C>> commands) {
        super(context);
        this.timers = timers;
        this.request = request;
        this.commands = commands;
        context.watch(request.subscriber());
    }

    /** Starts a subscription as a child of an actor, and ends the earlier one that it replaces. */
    static void spawn(ActorContext<?> parent, TypedClient client, SubscribeToCommands<?> request) {
        parent.getChildren().stream()
                .filter(child -> child.path().name().startsWith(NAME))
                .forEach(earlier -> earlier.unsafeUpcast().tell(request));
        parent.spawn(create(client, request), NAME + UUID.randomUUID());
    }

    private static <C> Behavior<Object> create(TypedClient client, SubscribeToCommands<C> request) {
        return Behaviors.setup(context -> {
            try {
                SinkQueueWithCancel<CommittedCommand<C>> commands = CommandSource.of(
                                client, request.type(), request.start())
                        .runWith(Sink.queue(), Materializer.createMaterializer(context));
                return Behaviors.withTimers(
                        timers -> new CommandSubscriptionActor<>(context, timers, request, commands).fetchNext());
            } catch (RuntimeException invalid) {
                return fail(request, invalid);
            }
        });
    }

    /** The function that makes the subscriber's message may expect a command. */
    private static Behavior<Object> fail(SubscribeToCommands<?> request, Throwable failure) {
        try {
            request.deliver(CommandDelivery.failed(failure));
        } catch (RuntimeException mistake) {
            LOG.error(
                    "the subscription of {} has failed, and it cannot be told",
                    request.subscriber().path(),
                    failure);
        }
        return Behaviors.stopped();
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Fetched.class, this::onFetched)
                .onMessage(Confirmed.class, this::onConfirmed)
                .onMessage(Overdue.class, this::onOverdue)
                .onMessage(SubscribeToCommands.class, this::onLaterSubscription)
                .onSignal(Terminated.class, subscriber -> Behaviors.stopped())
                .build();
    }

    private Behavior<Object> fetchNext() {
        fetch = commands.pull().toCompletableFuture();
        getContext().pipeToSelf(fetch, (command, failure) -> new Fetched(failure));
        return this;
    }

    private Behavior<Object> onFetched(Fetched fetched) {
        return fetched.failure() == null
                ? fetch.join().map(this::deliver).orElseGet(Behaviors::stopped)
                : fail(request, fetched.failure());
    }

    private Behavior<Object> deliver(CommittedCommand<C> command) {
        ActorRef<Object> self = getContext().getSelf();
        Confirmed confirmation = new Confirmed(confirmed + 1);
        timers.startSingleTimer(Overdue.class, new Overdue(command.index()), WARN_AFTER);
        try {
            request.deliver(CommandDelivery.of(command, () -> self.tell(confirmation)));
            return this;
        } catch (RuntimeException mistake) {
            return fail(request, mistake);
        }
    }

    /** A second confirmation of a command must not count for the next one. */
    private Behavior<Object> onConfirmed(Confirmed confirmation) {
        if (confirmation.number() <= confirmed) {
            return this;
        }
        confirmed++;
        timers.cancel(Overdue.class);
        return fetchNext();
    }

    private Behavior<Object> onOverdue(Overdue overdue) {
        LOG.warn(
                "{} has not confirmed the command at index {} for {} s, and gets no other until it does:"
                        + " call confirm() of each CommandDelivery",
                request.subscriber().path(),
                overdue.index(),
                WARN_AFTER.toSeconds());
        return this;
    }

    private Behavior<Object> onLaterSubscription(SubscribeToCommands<?> later) {
        boolean replaces = later.subscriber().equals(request.subscriber()) && later.type() == request.type();
        return replaces ? Behaviors.stopped() : this;
    }
}
