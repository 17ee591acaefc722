package io.balsa.typed;

import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Implements an {@link EventSubscription}, for one group or for a set. */
interface EventFeed<E> {
    CompletionStage<List<Event<E>>> next(Duration wait);

    CompletionStage<?> registration();

    CompletionStage<Void> confirm(Bookmarks handled);

    /** Reads nothing from one shard of a set until a stage has completed. Call it before the first {@link #next}. */
    default void postpone(int shard, CompletionStage<?> until) {}

    void close();

    /**
     * Returns the last event that the program has got from a stage of {@link #next}. One that it has cancelled has
     * none.
     *
     * @throws IllegalStateException when the stage is still waiting
     */
    static <E> Optional<Event<E>> lastTaken(CompletableFuture<List<Event<E>>> stage) {
        if (!stage.isDone()) {
            throw new IllegalStateException("the stage of an earlier next() is still waiting, and will get the next"
                    + " events: wait for that stage, or cancel it");
        }
        List<Event<E>> taken = stage.isCompletedExceptionally() ? null : stage.join();
        return taken == null || taken.isEmpty() ? Optional.empty() : Optional.of(taken.get(taken.size() - 1));
    }
}
