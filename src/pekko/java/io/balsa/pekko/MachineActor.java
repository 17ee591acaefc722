package io.balsa.pekko;

import io.balsa.Consistency;
import io.balsa.coordination.ReaderInstance;
import io.balsa.coordination.ReaderInstance.Start;
import io.balsa.threads.Log;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

/**
 * A {@link TypedClient} as an actor, for the actors of one process. {@link Balsa#machine()} returns a shared instance.
 *
 * <p>An error reply contains the client's exception, even for a request that cannot be encoded. No message stops the
 * actor. Concurrent requests may be executed in any order.
 */
public final class MachineActor {
    private MachineActor() {}

    /**
     * Returns the actor for a client with other codecs, in a session, or of a test's cluster. When it stops, its
     * subscriptions end and its commands are removed from the stash.
     */
    public static Behavior<Request> create(TypedClient client) {
        Objects.requireNonNull(client, "client");
        return Behaviors.<Object>setup(context -> new MachineRequests(context, client))
                .narrow();
    }

    /** A message for this actor. */
    public sealed interface Request
            permits Execute, ExecuteVoid, Read, ReadAll, Await, SubscribeToEvents, SubscribeToCommands {}

    /**
     * Calls {@link TypedClient#submit}. A stashed command is removed from the stash when {@code replyTo} stops. With
     * {@code ask}, that happens at the timeout, not when the asking actor stops, so let such an actor {@link #create}
     * its own child.
     */
    public record Execute<R>(Command<R> command, ActorRef<StatusReply<R>> replyTo) implements Request {
        public Execute {
            Objects.requireNonNull(command, "command");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Like {@link Execute}, but for a command without a reply, because {@code context.askWithStatus} fails on a null.
     */
    public record ExecuteVoid(Command<Void> command, ActorRef<StatusReply<Done>> replyTo) implements Request {
        public ExecuteVoid {
            Objects.requireNonNull(command, "command");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /** Calls {@link TypedClient#read(Query, Consistency)}. */
    public record Read<R>(Query<R> query, Consistency consistency, ActorRef<StatusReply<R>> replyTo)
            implements Request {
        public Read {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(consistency, "consistency");
            Objects.requireNonNull(replyTo, "replyTo");
        }

        /** The answer reflects every command that was acknowledged before the request. */
        public Read(Query<R> query, ActorRef<StatusReply<R>> replyTo) {
            this(query, Consistency.LINEARIZABLE, replyTo);
        }
    }

    /** Calls {@link TypedClient#readAll(Query)}. */
    public record ReadAll<R>(Query<R> query, ActorRef<StatusReply<List<R>>> replyTo) implements Request {
        public ReadAll {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Calls {@link TypedClient#await}.
     *
     * @param maxWait how long to wait; after that, the query is answered even if its condition does not hold
     * @param <R> the type of the answer
     */
    public record Await<R>(Query<R> query, Duration maxWait, ActorRef<StatusReply<R>> replyTo) implements Request {
        public Await {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(maxWait, "maxWait");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Sends the events of {@link TypedClient#events} to a subscriber, in order. It gets the next event when it has
     * {@linkplain EventDelivery#confirm confirmed} the last one. When that takes 30 seconds, the cluster raises the
     * alarm {@code reader-stuck}. Of the subscribers of one reader in several processes, only one is active, as with an
     * {@link io.balsa.coordination.EventReader}.
     *
     * <p>The subscription waits through outages, for a cluster that has not started, and for an upgrade that is in
     * progress. Any other failure is its last delivery. It ends without a message when the subscriber stops, and when
     * the node or the connection is closed.
     *
     * <p>It replaces this actor's earlier subscription of the same reader, whose subscriber gets a failure unless it is
     * the same actor. So a subscriber that has restarted just subscribes again. It then again gets the event that it
     * had not confirmed, which may also still be in its mailbox.
     *
     * @param <E> the type of the events
     */
    public static final class SubscribeToEvents<E> implements Request {
        private final String reader;
        private final Class<E> type;
        private final Supplier<Start> start;
        private final ActorRef<?> subscriber;
        private final Consumer<EventDelivery<E>> send;

        /** Subscribes to the events that the reader has not confirmed. */
        public SubscribeToEvents(String reader, Class<E> type, ActorRef<EventDelivery<E>> subscriber) {
            this(reader, type, subscriber, delivery -> delivery);
        }

        /**
         * Subscribes an actor that has its own message type.
         *
         * @param toMessage wraps a delivery; it runs outside the subscriber, and must not use its state
         */
        public <M> SubscribeToEvents(
                String reader, Class<E> type, ActorRef<M> subscriber, Function<EventDelivery<E>, M> toMessage) {
            this.reader = Objects.requireNonNull(reader, "reader");
            this.type = Objects.requireNonNull(type, "type");
            this.start = () -> Start.CONFIRMED;
            this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
            Objects.requireNonNull(toMessage, "toMessage");
            this.send = delivery -> subscriber.tell(toMessage.apply(delivery));
        }

        private SubscribeToEvents(SubscribeToEvents<E> other, Supplier<Start> start) {
            this.reader = other.reader;
            this.type = other.type;
            this.start = start;
            this.subscriber = other.subscriber;
            this.send = other.send;
        }

        /**
         * Returns this message for a subscriber that stores a bare position, and has only one instance. Prefer {@link
         * #after(Supplier)}.
         *
         * @param position of the last event that it has handled; 0 before the first
         */
        public SubscribeToEvents<E> after(long position) {
            return new SubscribeToEvents<>(this, () -> Start.after(position));
        }

        /**
         * Returns this message for a subscriber that stores each event's bookmark together with its results.
         *
         * @param stored fetches the committed bookmark; "0" before the first. It is called whenever this instance
         *     becomes active, and about once a second while events arrive, because the cluster keeps all events after
         *     its result. It runs beside the subscriber, and must not block, change anything, or use its state
         */
        public SubscribeToEvents<E> after(Supplier<? extends CompletionStage<String>> stored) {
            Start from = new Start.Stored(Objects.requireNonNull(stored, "stored"));
            return new SubscribeToEvents<>(this, () -> from);
        }

        /** Returns the name of the reader. */
        public String reader() {
            return reader;
        }

        /** Sends a delivery to the subscriber. A test may call it on a message that its probe has received. */
        public void deliver(EventDelivery<E> delivery) {
            send.accept(delivery);
        }

        ActorRef<?> subscriber() {
            return subscriber;
        }

        ReaderInstance<E> open(TypedClient client) {
            return new ReaderInstance<>(client, reader, type, start.get(), new Log(Balsa.class));
        }
    }
}
