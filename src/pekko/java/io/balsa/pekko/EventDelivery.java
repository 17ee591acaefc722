package io.balsa.pekko;

import io.balsa.typed.Event;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.pattern.StatusReply;

/**
 * An event that a subscriber or a stream must {@link #confirm} when it has handled it. For a subscriber actor it may
 * instead be the failure of its subscription, which {@link #event} and {@link #value} then throw.
 *
 * @param <E> the type of the events
 */
public final class EventDelivery<E> {
    private final StatusReply<Event<E>> status;
    private final Runnable onConfirm;

    private EventDelivery(StatusReply<Event<E>> status, Runnable onConfirm) {
        this.status = status;
        this.onConfirm = Objects.requireNonNull(onConfirm, "onConfirm");
    }

    /** Returns a delivery of an event, for example to test a subscriber without a cluster. */
    public static <E> EventDelivery<E> of(Event<E> event, Runnable onConfirm) {
        return new EventDelivery<>(StatusReply.success(Objects.requireNonNull(event, "event")), onConfirm);
    }

    /** Returns the last delivery of a subscription that has failed. */
    public static <E> EventDelivery<E> failed(Throwable failure) {
        return new EventDelivery<>(StatusReply.error(Objects.requireNonNull(failure, "failure")), () -> {});
    }

    /** Returns the event with its position. Throws the {@link #failure} if there is one. */
    public Event<E> event() {
        return status.getValue();
    }

    /** Returns the record that the state machine has emitted. Throws the {@link #failure} if there is one. */
    public E value() {
        return event().value();
    }

    /** Returns why the subscription has ended; empty when this is an event. */
    public Optional<Throwable> failure() {
        return status.isError() ? Optional.of(status.getError()) : Optional.empty();
    }

    /**
     * Confirms that this event and all earlier ones are handled. Any thread may call it, even repeatedly. It returns
     * immediately, so a reader whose process exits a moment later may get the event again, with the same position.
     */
    public void confirm() {
        onConfirm.run();
    }

    @Override
    public String toString() {
        return "EventDelivery[" + (status.isError() ? status.getError() : event()) + "]";
    }
}
