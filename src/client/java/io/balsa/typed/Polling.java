package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The pace of a client that repeats a waiting query until it has its answer. */
final class Polling {
    /** The longest time for which one query waits in the cluster. */
    static final Duration LONGEST_QUERY = Duration.ofSeconds(30);

    /** The least time between two queries. A leader at which too many wait answers at once. */
    static final Duration PAUSE = Duration.ofMillis(100);

    private Polling() {}

    static Timers timersOf(BalsaClient client) {
        return client.connection().timers();
    }

    /** Runs the next query after a pause, for a loop whose queries differ. The end of the client cuts it short. */
    static void again(BalsaClient client, long askedAt, Runnable ask) {
        timersOf(client).resume(timersOf(client).left(askedAt + PAUSE.toNanos()), ask);
    }

    /** Returns whether a request that may be repeated has failed for an outage. The failure may be null. */
    static boolean mayPass(BalsaClient client, Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return (cause instanceof UnavailableException || cause instanceof OutcomeUnknownException)
                && !client.connection().isClosed()
                && !client.connection().runtime().isClosedInOrder();
    }

    /** Returns a stage that has this value if the request fails for an outage. */
    static <T> CompletionStage<T> orIfDown(BalsaClient client, CompletionStage<T> request, T value) {
        return request.exceptionallyCompose(failure -> mayPass(client, failure)
                ? CompletableFuture.completedFuture(value)
                : CompletableFuture.failedFuture(failure));
    }
}
