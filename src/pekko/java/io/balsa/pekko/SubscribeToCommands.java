package io.balsa.pekko;

import io.balsa.client.LogGapException;
import io.balsa.typed.protocol.Bookmarks;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Subscribes an actor to the committed commands of a state machine. Send it to the state machine's {@link MachineActor}
 * or {@link KeyValueActor}.
 *
 * <p>Each command arrives once, in the order of the log, when the subscriber has {@linkplain CommandDelivery#confirm
 * confirmed} the one before. A command that a client has retried arrives at the index where it was applied. One that
 * the cluster has refused does not arrive. For a set, the commands of all shards arrive, each shard's in order.
 *
 * <p>The subscription waits through elections and outages, and for a cluster that has not started. Any other failure is
 * its last delivery. That is a {@link LogGapException} if the next command is no longer available, or the cluster was
 * restored. The subscription ends without a message when the subscriber or the actor that got this message stops, and
 * when the node or the connection is closed.
 *
 * <p>It replaces an earlier subscription of the same subscriber to the same type at the same actor. So a subscriber
 * that has restarted just subscribes again. One delivery of the earlier subscription may still be in its mailbox.
 *
 * @param <C> the type of the commands
 */
public final class SubscribeToCommands<C> implements MachineActor.Request, KeyValueActor.Request {
    private final Class<C> type;
    private final Bookmarks start;
    private final ActorRef<?> subscriber;
    private final Consumer<CommandDelivery<C>> send;

    /**
     * Subscribes from the oldest command that the cluster still has.
     *
     * @param type {@link KeyValueCommand} or one of its records; for a typed state machine, the record of a command or
     *     a sealed interface of several. Commands of other types are left out
     */
    public SubscribeToCommands(Class<C> type, ActorRef<CommandDelivery<C>> subscriber) {
        this(type, subscriber, delivery -> delivery);
    }

    /**
     * Subscribes an actor that has its own message type.
     *
     * @param toMessage wraps a delivery; it runs outside the subscriber, and must not use its state
     */
    public <M> SubscribeToCommands(Class<C> type, ActorRef<M> subscriber, Function<CommandDelivery<C>, M> toMessage) {
        this.type = Objects.requireNonNull(type, "type");
        this.start = CommandSource.OLDEST;
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        Objects.requireNonNull(toMessage, "toMessage");
        this.send = delivery -> subscriber.tell(toMessage.apply(delivery));
    }

    private SubscribeToCommands(SubscribeToCommands<C> other, Bookmarks start) {
        this.type = other.type;
        this.start = start;
        this.subscriber = other.subscriber;
        this.send = other.send;
    }

    /**
     * Returns this message for a subscriber that resumes.
     *
     * @param bookmark the {@link CommittedCommand#bookmark} of the last command that it has handled; "0" for the
     *     beginning of the log
     * @throws IllegalArgumentException when it is not a valid bookmark
     */
    public SubscribeToCommands<C> after(String bookmark) {
        return new SubscribeToCommands<>(this, CommandSource.parse(bookmark));
    }

    /**
     * Like {@link #after(String)}, but with an index, such as that of a read. Store a bookmark instead, because after a
     * restore an index may belong to another command. A set has no common index but 0.
     */
    public SubscribeToCommands<C> after(long index) {
        return after(Long.toString(index));
    }

    /** Sends a delivery to the subscriber. A test may call it on a message that its probe has received. */
    public void deliver(CommandDelivery<C> delivery) {
        send.accept(delivery);
    }

    Class<C> type() {
        return type;
    }

    Bookmarks start() {
        return start;
    }

    ActorRef<?> subscriber() {
        return subscriber;
    }
}
