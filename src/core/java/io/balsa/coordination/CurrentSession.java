package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.UnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The session of a {@link Coordination}. Opens another one when the last has ended. */
final class CurrentSession implements AutoCloseable {
    private final Connection connection;
    private final Duration timeToLive;
    private final Duration renewalInterval;
    private CompletableFuture<KeptSession> current;
    private boolean closed;

    CurrentSession(Connection connection, Duration timeToLive) {
        this(connection, timeToLive, timeToLive);
    }

    CurrentSession(Connection connection, Duration timeToLive, Duration renewalInterval) {
        this.connection = connection;
        this.timeToLive = timeToLive;
        this.renewalInterval = renewalInterval;
    }

    Duration timeToLive() {
        return timeToLive;
    }

    /** Returns a session that is alive. Threads that ask at the same time get the same one. */
    synchronized CompletableFuture<KeptSession> get() {
        if (closed) {
            return CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed"));
        }
        if (current == null || hasEnded(current)) {
            current = KeptSession.open(connection, timeToLive, renewalInterval).toCompletableFuture();
        }
        return current;
    }

    private static boolean hasEnded(CompletableFuture<KeptSession> session) {
        return session.isCompletedExceptionally()
                || (session.isDone() && !session.join().isAlive());
    }

    /** Returns whether there will be no other session, so that a thread need not wait for one. */
    synchronized boolean isClosed() {
        return closed || connection.isClosed();
    }

    /** Uses another thread than that of the client, which would wait for itself. */
    private static void closeWhenOpened(CompletionStage<KeptSession> session) {
        session.thenAcceptAsync(KeptSession::close, ListenerThreads.UNLIMITED);
    }

    /** Stops renewing, and opens no other session. */
    void abandon() {
        CompletionStage<KeptSession> last = stopOpening();
        if (last != null) {
            last.thenAccept(session -> session.abandon("it is no longer renewed"));
        }
    }

    private synchronized CompletableFuture<KeptSession> stopOpening() {
        closed = true;
        return current;
    }

    @Override
    public void close() {
        CompletableFuture<KeptSession> last = stopOpening();
        if (last != null && last.isDone() && !last.isCompletedExceptionally()) {
            last.join().close();
        } else if (last != null) {
            closeWhenOpened(last);
        }
    }
}
