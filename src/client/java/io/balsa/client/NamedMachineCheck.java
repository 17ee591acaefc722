package io.balsa.client;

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
        direct.openSession(Duration.ofSeconds(1)).whenComplete((opened, failure) -> {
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
}
