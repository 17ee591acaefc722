package io.balsa.coordination;

import io.balsa.typed.Event;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * Delivers the events of a typed state machine to a handler, in order and at least once. For the client of a set, one
 * handler gets the events of all shards, in order within each.
 *
 * <pre>{@code
 * EventReader reader = EventReader.start(queue, "pager", Dead.class, event -> pager.call(event.value()));
 * }</pre>
 *
 * <p>An event is confirmed when the handler has returned. If it throws, it gets the same event again, after a pause
 * that grows from 0.1 to 30 seconds. The other shards of a set go on meanwhile. After three failures, or when one call
 * takes 30 seconds, the cluster raises the alarm {@code reader-stuck}. No event is skipped, unless an operator confirms
 * it.
 *
 * <p>Start it in each instance of a program. The instances hold an {@link Election}, so that only one is active.
 * Another takes over immediately when that one is closed or has failed five times in a row, and after ten seconds when
 * it dies. A handler is interrupted when its instance loses contact with the cluster for that long. A handler that was
 * paused may still finish an event concurrently with its successor.
 */
public final class EventReader implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final HandlerLoop<?> loop;

    /**
     * Handles the events of one reader, one at a time, on a daemon thread of that reader.
     *
     * @param <E> the type of the events
     */
    @FunctionalInterface
    public interface Handler<E> {
        /**
         * May block, and must return only when its work is done. It must therefore wait for any stage that it starts.
         */
        void handle(Event<E> event) throws Exception;
    }

    private EventReader(HandlerLoop<?> loop) {
        this.loop = loop;
        loop.start();
    }

    /**
     * Starts reading after the events that the reader has confirmed; does not block. A new reader begins with the
     * oldest event that is kept.
     *
     * @param reader the name, as for {@link TypedClient#events(String, Class)}
     * @param type the events that it wants, as for {@link TypedClient#events(String, Class)}
     * @throws IllegalArgumentException when the name or the type is invalid
     */
    public static <E> EventReader start(TypedClient machine, String reader, Class<E> type, Handler<E> handler) {
        return new EventReader(new HandlerLoop<>(machine, reader, type, Optional.empty(), handler));
    }

    /**
     * Starts a reader for a handler that stores {@link Event#bookmark} in one transaction with its results, and so
     * handles each event exactly once. It need store nothing for an event that has no result, and may store a batch of
     * events at once. The cluster keeps all events after the stored bookmark.
     *
     * @param stored discards what the handler has not committed, such as an open transaction or a batch, and returns
     *     the stored bookmark; null or "0" before the first. <b>Delivery resumes at its result after every call.</b> It
     *     is called when this instance becomes active, after each failure, and to confirm new events: 20 seconds after
     *     the first, or after 512 KiB of them. Both limits double while the bookmark stays, the time up to ten minutes.
     *     It never runs beside the handler, and may block and throw
     */
    public static <E> EventReader start(
            TypedClient machine, String reader, Class<E> type, Callable<String> stored, Handler<E> handler) {
        return new EventReader(new HandlerLoop<>(machine, reader, type, Optional.of(stored), handler));
    }

    /** Returns whether this is the instance that gets the events. */
    public boolean isActive() {
        return loop.isActive();
    }

    /**
     * Completes when this reader or its connection was closed. It waits through outages and upgrades.
     *
     * @return fails with a {@link io.balsa.client.RefusedException} when the reader cannot continue without skipping
     *     events: it or its set was removed, its bookmark is from another cluster, or it lacks the record of an event.
     *     The error is also logged
     */
    public CompletionStage<Void> whenStopped() {
        return loop.stopped().minimalCompletionStage();
    }

    /**
     * Lets another instance take over. A handler that is running has five seconds to finish, and is then interrupted.
     * No other instance begins before it has returned, for which this method waits up to 30 seconds more.
     * The cluster continues to keep the events for this name, until {@link TypedClient#removeReader}.
     */
    @Override
    public void close() {
        loop.close(CLOSE_TIMEOUT);
    }
}
