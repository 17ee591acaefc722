package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The events of a typed state machine for one named reader, each once and in order, from {@link TypedClient#events}. It
 * continues when leaders change or nodes fail. The events of a set are in order within each shard.
 *
 * <p>Prefer {@link io.balsa.coordination.EventReader}, because this class has two pitfalls. First, {@link #next}
 * continues after the events that it has returned, and a confirmation includes all earlier events. So a loop that
 * catches an exception and continues loses events: close the subscription and subscribe again instead. Second,
 * processes that read under the same name each get every event.
 *
 * <p>The cluster keeps an event until all readers have confirmed it. So a reader that restarts again gets the events
 * that it has handled but not confirmed, with the same positions.
 *
 * @param <E> the type of the events
 */
public final class EventSubscription<E> implements AutoCloseable {
    private final EventFeed<E> feed;

    EventSubscription(EventFeed<E> feed) {
        this.feed = feed;
    }

    /**
     * Returns the next events as soon as there are any, or an empty list when the wait times out. It waits through an
     * outage, and may then take {@code raft.client.timeout} longer. If you stop waiting for the stage earlier, cancel
     * it: the next call then returns its events. Once a stage has completed normally, the cluster knows the reader.
     *
     * @return fails with a {@link RefusedException} when the state machine emits no events, the reader was removed, the
     *     cluster does not have the reader's position, the set was removed, or the program lacks the record of the next
     *     event. Fails with an {@link UnavailableException} when the reader could not be added, which the
     *     next call retries, and when the subscription or its client is closed. For a set it also does so if a shard
     *     does not answer at the end of the wait
     * @throws IllegalStateException when the stage of the last call is still waiting for events
     */
    public CompletionStage<List<Event<E>>> next(Duration wait) {
        return feed.next(wait);
    }

    /** Completes when the cluster knows the reader. It tries again if the last attempt has failed. */
    @InternalApi
    public CompletionStage<?> registration() {
        return feed.registration();
    }

    /**
     * Confirms that this reader no longer needs the events up to a position. Call it as often as you like: one
     * confirmation is in flight at a time, and the next one has the newest position.
     *
     * @return completes when the cluster has stored it, and fails as a command does. You need not wait for it: after an
     *     outage it is sent again, until the subscription is closed
     * @throws IllegalArgumentException when the position is negative, or this is the subscription of a set
     */
    public CompletionStage<Void> confirm(long position) {
        if (feed instanceof SetEvents) {
            throw new IllegalArgumentException("each shard has its own positions: pass the event to confirm");
        }
        return confirm(Bookmarks.of(new Bookmark(position, Bookmark.NO_SOURCE)));
    }

    /**
     * Like {@link #confirm(long)}, but for an event and all events that this subscription has returned before it, in
     * any shard.
     */
    public CompletionStage<Void> confirm(Event<E> event) {
        return confirm(event.bookmarks());
    }

    @InternalApi
    public CompletionStage<Void> confirm(Bookmarks handled) {
        return feed.confirm(handled);
    }

    /** Reads nothing from one shard of a set until a stage has completed. Call it before the first {@link #next}. */
    @InternalApi
    public void postpone(int shard, CompletionStage<?> until) {
        feed.postpone(shard, until);
    }

    /**
     * Closes the subscription; a stage of {@link #next} that is waiting fails. A queued confirmation is sent
     * immediately. The reader and its events are kept.
     */
    @Override
    public void close() {
        feed.close();
    }
}
