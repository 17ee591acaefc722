package io.balsa.persistence;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs the requests of each entity one after the other. An actor that restarts then recovers after its last write, and
 * the write that follows a deletion of durable state, which Pekko does not await, cannot overtake it.
 */
final class Turns {
    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    /** The end of the last request, for each entity that has one running. */
    private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** Starts a request when the earlier ones of this entity have ended, however they have. */
    <T> CompletionStage<T> take(String persistenceId, Supplier<? extends CompletionStage<T>> request) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(persistenceId, ended);
        return (before == null ? NOW : before)
                .thenCompose(turn -> request.get())
                .whenComplete((value, failure) -> {
                    last.remove(persistenceId, ended);
                    ended.complete(null);
                });
    }
}
