package io.balsa.client;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.FormatLevel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds out whether all nodes know named machines; an older one would give every command to its only machine. After a
 * success it does not ask again, because a cluster never returns to an older format level.
 */
final class NamedMachineCheck {
    private final AtomicReference<CompletableFuture<Void>> last = new AtomicReference<>();

    CompletionStage<Void> require(Connection direct) {
        CompletableFuture<Void> known = last.get();
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        CompletableFuture<Void> asked = new CompletableFuture<>();
        if (!last.compareAndSet(known, asked)) {
            return require(direct);
        }
        ask(direct).whenComplete((supported, failure) -> {
            if (failure == null) {
                asked.complete(null);
            } else if (failure.getCause() instanceof OutcomeUnknownException unknown) {
                asked.completeExceptionally(new UnavailableException(unknown.getMessage())); // no command was sent
            } else {
                asked.completeExceptionally(failure);
            }
        });
        return asked;
    }

    /**
     * Asks by opening a session with a lifetime of its own. The leader opens such a session only at a format level that
     * has named machines, and postpones the request if the cluster is about to reach that level.
     */
    private static CompletionStage<Void> ask(Connection direct) {
        return direct.openSession(Duration.ofSeconds(1))
                .thenAccept(opened -> {})
                .exceptionallyCompose(failure ->
                        failure.getCause() instanceof RefusedException refused && refused.refusal() == Refusal.DENIED
                                ? askAsReader(direct)
                                : CompletableFuture.failedFuture(failure));
    }

    /**
     * Reads the format level from a node's status instead, because a client that may only read cannot open a session.
     */
    private static CompletionStage<Void> askAsReader(Connection direct) {
        return direct.runtime()
                .servers()
                .thenCompose(nodes -> new ConnectionNodeAdmin(direct).status(nodes.get(0)))
                .thenAccept(status -> {
                    if (status.formats()
                            .filter(levels -> levels.cluster() >= FormatLevel.THIRD)
                            .isEmpty()) {
                        throw RefusedException.tooOld();
                    }
                });
    }
}
