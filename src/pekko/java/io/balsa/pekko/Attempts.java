package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets a stream of commands wait through an outage. The stream's own demand repeats the request. */
final class Attempts {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private Attempts() {}

    /**
     * Returns the elements of a request. It returns none after a pause if the cluster is unavailable, and ends the
     * stream if the program has closed the connection.
     */
    static <T> CompletionStage<Optional<List<T>>> of(Connection connection, CompletionStage<List<T>> request) {
        CompletableFuture<Optional<List<T>>> result = new CompletableFuture<>();
        request.whenComplete((elements, failure) -> {
            if (failure == null) {
                result.complete(Optional.of(elements));
            } else {
                onFailure(connection, Waits.causeOf(failure), result);
            }
        });
        return result;
    }

    /** Fails with the cause itself, because {@code recover} of a stream would not match a wrapped one. */
    private static <T> void onFailure(
            Connection connection, Throwable cause, CompletableFuture<Optional<List<T>>> result) {
        boolean mayPass = cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
        if (mayPass && connection.runtime().isClosedInOrder()) {
            result.complete(Optional.empty());
        } else if (mayPass && !connection.isClosed()) {
            connection.timers().resume(PAUSE, () -> result.complete(Optional.of(List.of())));
        } else {
            result.completeExceptionally(cause);
        }
    }
}
