package io.balsa.pekko;

import io.balsa.coordination.ReaderInstance;
import io.balsa.pekko.MachineActor.SubscribeToEvents;
import io.balsa.threads.QueuedLogger;
import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/**
 * Sends the events of one reader to its subscriber, and waits for the confirmation of each. Another {@link
 * SubscribeToEvents} ends it.
 *
 * @param <E> the type of the events
 */
final class EventSubscriptionActor<E> extends AbstractBehavior<Object> {
    static final Duration WARN_AFTER = ReaderInstance.SLOW;

    private static final Logger LOG = QueuedLogger.of(Balsa.class);

    private final TimerScheduler<Object> timers;
    private final SubscribeToEvents<E> request;
    private final ReaderInstance<E> reader;

    /** The event that the subscriber has, and has not confirmed. */
    private Optional<Event<E>> unconfirmed = Optional.empty();

    private CompletableFuture<Optional<Event<E>>> fetch;

    /** Completes when the subscriber confirms its event, even if this actor has stopped. */
    private CompletableFuture<Void> handled = new CompletableFuture<>();

    private boolean hasWarned;

    private enum Signal {
        OVERDUE,
        SUBSCRIBER_STOPPED
    }

    /** @param failure null when {@link #fetch} has a result */
    private record Fetched(Throwable failure) {}

    private record Confirmed(Bookmarks upTo) {
        Confirmed(Event<?> event) {
            this(event.bookmarks());
        }
    }

    private EventSubscriptionActor(
            ActorContext<Object> context,
            TimerScheduler<Object> timers,
            SubscribeToEvents<E> request,
            ReaderInstance<E> reader) {
        super(context);
        this.timers = timers;
        this.request = request;
        this.reader = reader;
        context.watchWith(request.subscriber(), Signal.SUBSCRIBER_STOPPED);
    }

    static <E> Behavior<Object> create(TypedClient client, SubscribeToEvents<E> request) {
        return Behaviors.setup(context -> {
            try {
                ReaderInstance<E> reader =
                        Shutdown.handsOver(request.open(client), context.getSystem(), client.connection());
                return Behaviors.withTimers(
                        timers -> new EventSubscriptionActor<>(context, timers, request, reader).fetchNext());
            } catch (RuntimeException invalid) {
                fail(request, invalid);
                return Behaviors.stopped();
            }
        });
    }

    /** A subscriber that subscribes again has restarted, and must not fail for that. */
    static void tellIfReplacedByAnother(SubscribeToEvents<?> earlier, SubscribeToEvents<?> later) {
        if (!earlier.subscriber().equals(later.subscriber())) {
            String why = later.subscriber().path() + " has taken over the reader \"" + later.reader() + "\"";
            fail(earlier, new IllegalStateException(why + ": give each subscriber a name of its own"));
        }
    }

    /** The function that makes the subscriber's message may expect an event. */
    private static void fail(SubscribeToEvents<?> request, Throwable failure) {
        try {
            request.deliver(EventDelivery.failed(failure));
        } catch (RuntimeException mistake) {
            LOG.error("the reader \"{}\" has failed, and its subscriber cannot be told", request.reader(), failure);
        }
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Fetched.class, this::onFetched)
                .onMessage(Confirmed.class, this::onConfirmed)
                .onMessageEquals(Signal.OVERDUE, this::onOverdue)
                .onMessageEquals(Signal.SUBSCRIBER_STOPPED, this::end)
                .onMessage(SubscribeToEvents.class, this::onReplaced)
                .onSignal(PostStop.class, this::onStop)
                .build();
    }

    private Behavior<Object> fetchNext() {
        fetch = reader.next().toCompletableFuture();
        getContext().pipeToSelf(fetch, (event, failure) -> new Fetched(failure));
        return this;
    }

    private Behavior<Object> deliver(Event<E> next) {
        ActorRef<Object> self = getContext().getSelf();
        timers.startTimerWithFixedDelay(Signal.OVERDUE, WARN_AFTER);
        CompletableFuture<Void> own = new CompletableFuture<>();
        handled = own;
        Future<?> _ = own.thenRun(() -> self.tell(new Confirmed(next)));
        request.deliver(EventDelivery.of(next, () -> own.complete(null)));
        return this;
    }

    private Behavior<Object> onFetched(Fetched fetched) {
        if (fetched.failure() != null) {
            fail(request, fetched.failure());
            return end();
        }
        unconfirmed = fetch.join();
        return unconfirmed.map(this::deliver).orElseGet(this::end);
    }

    /** A second confirmation of an event must not count for the next one. */
    private Behavior<Object> onConfirmed(Confirmed confirmed) {
        if (unconfirmed.isEmpty() || !confirmed.equals(new Confirmed(unconfirmed.get()))) {
            return this;
        }
        timers.cancel(Signal.OVERDUE);
        reader.confirm(unconfirmed.get());
        unconfirmed = Optional.empty();
        return fetchNext();
    }

    private Behavior<Object> onOverdue() {

        reader.reportHanging("its subscriber has confirmed nothing");
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{} has not confirmed the event at {} of {} for {} s, and gets no other until it does:"
                            + " call confirm() of each EventDelivery",
                    request.subscriber().path(),
                    reader.placeOf(unconfirmed.orElseThrow()),
                    reader,
                    WARN_AFTER.toSeconds());
        }
        return this;
    }

    private Behavior<Object> onReplaced(SubscribeToEvents<?> successor) {
        tellIfReplacedByAnother(request, successor);
        return end();
    }

    /** Stops after the last confirmation, so that a successor does not get the confirmed events again. */
    private Behavior<Object> end() {
        timers.cancelAll();
        getContext().pipeToSelf(reader.close(), (done, failure) -> Done.done());
        return Behaviors.receive(
                (context, message) -> message instanceof Done ? Behaviors.stopped() : Behaviors.same());
    }

    /** The subscriber may outlive this actor. The reader then stays elected until its last event is handled. */
    private Behavior<Object> onStop(PostStop signal) {
        if (unconfirmed.isEmpty()) {
            reader.close();
            return this;
        }
        Event<E> last = unconfirmed.get();
        reader.closeWhenDrained();
        Future<?> _ = handled.thenRun(() -> reader.confirm(last));
        try {
            getContext().getSystem().systemActorOf(lastWatch(), "balsa-reader-" + UUID.randomUUID(), Props.empty());
        } catch (IllegalStateException terminating) {
            reader.close();
        }
        return this;
    }

    /** Closes the reader as soon as the subscriber has stopped, because no confirmation will come then. */
    private Behavior<Done> lastWatch() {
        return Behaviors.setup(context -> {
            context.watchWith(request.subscriber(), Done.done());
            context.pipeToSelf(reader.whenClosed(), (done, failure) -> Done.done());
            return Behaviors.receive((own, done) -> Behaviors.stopped(reader::close));
        });
    }
}
