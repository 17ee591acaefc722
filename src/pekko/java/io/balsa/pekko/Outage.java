package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets a stream of commands wait through an outage. The stream's own demand repeats the request. */
final class Outage {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Log LOG = new Log(Balsa.class);

    private final Connection connection;
    private volatile boolean isLogged;

    Outage(Connection connection) {
        this.connection = connection;
    }

    /**
     * Returns the elements of a request. It returns none after a pause if the cluster is unavailable, and ends the
     * stream if the program has closed the connection.
     */
    <T> CompletionStage<Optional<List<T>>> attempt(CompletionStage<List<T>> request) {
        CompletableFuture<Optional<List<T>>> result = new CompletableFuture<>();
        request.whenComplete((elements, failure) -> {
            if (failure == null) {
                isLogged &= elements.isEmpty();
                result.complete(Optional.of(elements));
            } else {
                onFailure(Waits.causeOf(failure), result);
            }
        });
        return result;
    }

    /** Fails with the cause itself, because {@code recover} of a stream would not match a wrapped one. */
    private <T> void onFailure(Throwable cause, CompletableFuture<Optional<List<T>>> result) {
        boolean mayPass = cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
        if (mayPass && connection.runtime().isClosedInOrder()) {
            result.complete(Optional.empty());
        } else if (mayPass && !connection.isClosed()) {
            if (!isLogged) {
                LOG.warn("a subscription to commands waits for the cluster: {}", cause.getMessage());
            }
            isLogged = true;
            connection.runtime().pause(PAUSE).thenRun(() -> result.complete(Optional.of(List.of())));
        } else {
            result.completeExceptionally(cause);
        }
    }
}
