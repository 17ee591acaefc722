package io.balsa.client;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.FormatLevel;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Finds out whether all nodes know named machines; an older one would give every command to its only machine. After a
 * success it does not ask again, because a cluster never returns to an older format level.
 */
final class NamedMachineCheck {
    private final Deferred<Connection> checked;

    NamedMachineCheck(Connection connection) {
        this.checked = new Deferred<>(connection, () -> ask(connection).thenApply(supported -> connection));
    }

    /** Sends a request of about this size when the check has succeeded. Requests wait for that in their order. */
    <T> CompletionStage<T> send(int bytes, Function<Connection, CompletionStage<T>> request) {
        return checked.send(bytes, request);
    }

    boolean isUnderWay() {
        return checked.isFetching();
    }

    /** Completes when the requests that wait for the check are sent or refused, and fails with them in an outage. */
    CompletionStage<Void> awaitTurn(int bytes) {
        return checked.<Void>send(bytes, supported -> CompletableFuture.completedFuture(null))
                .exceptionallyCompose(failure -> Waits.causeOf(failure) instanceof RefusedException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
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
