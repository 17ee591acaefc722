package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;

/** The pace of a client that repeats a waiting query until it has its answer. */
final class Polling {
    /** The longest time for which one query waits in the cluster. */
    static final Duration LONGEST_QUERY = Duration.ofSeconds(30);

    /** The least time between two queries. A leader at which too many wait answers at once. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private Polling() {}

    /** Runs the next query on the thread for callbacks, when the pause since the last one is over. */
    static void again(BalsaClient client, long askedAt, Runnable ask) {
        Duration rest = PAUSE.minusNanos(System.nanoTime() - askedAt);
        client.connection().runtime().stageForProgram(TimerThread.pause(rest)).thenRun(ask);
    }

    /** Returns whether a request that may be repeated has failed for an outage. The failure may be null. */
    static boolean mayPass(BalsaClient client, Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return (cause instanceof UnavailableException || cause instanceof OutcomeUnknownException)
                && !client.connection().isClosed();
    }
}
