package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.threads.Backoff;
import io.balsa.threads.TimerThread;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/**
 * Ends a session in the cluster. It keeps trying for {@code raft.client.timeout}, even while the nodes refuse this
 * client, because other programs would otherwise wait a whole time to live for what the session holds.
 */
final class SessionClosing {
    private static final Backoff PAUSE = Backoff.ofMillis(50, 200);

    private final Connection connection;
    private final long session;
    private final long deadline;
    private final OutcomeFuture<Long> closed = new OutcomeFuture<>();

    private SessionClosing(Connection connection, long session) {
        this.connection = connection;
        this.session = session;
        this.deadline = System.nanoTime() + connection.timeout().toNanos();
    }

    /** Begins to close the session. The stage completes on one of Balsa's own threads. */
    static CompletionStage<Long> begin(Connection connection, long session) {
        SessionClosing closing = new SessionClosing(connection, session);
        closing.send(1);
        return closing.closed;
    }

    private void send(int attempt) {
        connection.runtime().transport().closeSession(session, outcome -> {
            if (outcome instanceof Outcome.Refused<Long> refused
                    && refused.refusal().isOfClient()
                    && System.nanoTime() - deadline < 0) {
                Future<?> unused = TimerThread.after(PAUSE.after(attempt), () -> send(attempt + 1));
            } else {
                closed.accept(outcome);
            }
        });
    }
}
