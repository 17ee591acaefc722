package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** The session of a {@link Coordination}. Reports its loss, and opens another one when it is asked for one. */
final class CurrentSession {
    private static final Log LOG = new Log(Coordination.class);
    private static final String AFTER_LOSS = "The locks, permits and leaderships that it held have ended, and its"
            + " values of putWhileAlive are removed. The next request opens another session";
    private static final String AFTER_CLOSE = "The locks, permits and leaderships that it held have ended. Others get"
            + " them when its time to live is over, because the Coordination was not closed before its client";

    private final Connection connection;
    private final Duration timeToLive;
    private final Duration renewalInterval;
    private final Listeners listeners;
    private final List<Consumer<String>> onLost = new CopyOnWriteArrayList<>();
    private Optional<CompletableFuture<KeptSession>> current = Optional.empty();
    private volatile boolean closed;
    private volatile boolean logsLoss = true;

    CurrentSession(Connection connection, Duration timeToLive, Duration renewalInterval, Listeners listeners) {
        this.connection = connection;
        this.timeToLive = timeToLive;
        this.renewalInterval = renewalInterval;
        this.listeners = listeners;
    }

    Duration timeToLive() {
        return timeToLive;
    }

    /** For a session whose owner reports the loss in its own words. */
    void logNoLoss() {
        logsLoss = false;
    }

    /** Calls a listener of the program for each session that is lost. */
    void onLost(Consumer<String> listener) {
        onLost.add(listener);
    }

    /**
     * Returns a session that is alive. Threads that ask at the same time get the same one. The outcome is never
     * unknown: a session whose id has not arrived holds nothing.
     */
    synchronized CompletableFuture<KeptSession> get() {
        if (closed) {
            return CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed"));
        }
        if (current.isEmpty() || hasEnded(current.get())) {
            current = Optional.of(KeptSession.open(connection, timeToLive, renewalInterval)
                    .handle(this::onOpened)
                    .toCompletableFuture());
        }
        return current.get();
    }

    private KeptSession onOpened(KeptSession session, Throwable failure) {
        if (failure != null) {
            RuntimeException cause = Operation.unchecked(failure);
            throw cause instanceof OutcomeUnknownException ? new UnavailableException(cause.getMessage()) : cause;
        }
        if (session.isAlive()) {
            session.addListener(this::report);
        }
        return session;
    }

    /**
     * Tells the program's listeners and the log that the session is lost. The log line is written by another thread
     * too, because an appender can block.
     */
    private void report(String reason) {
        if (closed) {
            return;
        }
        onLost.forEach(listener -> listeners.start("a listener of Coordination.onLost", () -> listener.accept(reason)));
        String result = connection.isClosed() ? AFTER_CLOSE : AFTER_LOSS;
        if (logsLoss) {
            listeners.start("the log", () -> LOG.warn("the session is lost: {}. {}", reason, result));
        }
    }

    private static boolean hasEnded(CompletableFuture<KeptSession> session) {
        return session.isCompletedExceptionally()
                || (session.isDone() && !session.join().isAlive());
    }

    /** Returns whether there will be no other session, so that nothing need wait for one. */
    boolean isClosed() {
        return closed || connection.isClosed();
    }

    /**
     * Stops renewing, tells the holders, and opens no other session.
     *
     * @return the session, if it was alive. It stays open in the cluster until it is closed there or expires
     */
    Optional<KeptSession> abandon(String reason) {
        Optional<CompletableFuture<KeptSession>> last;
        synchronized (this) {
            closed = true;
            last = current;
        }
        if (last.isPresent() && !last.get().isDone()) {
            Future<?> unused = last.get().thenAccept(KeptSession::closeWithoutWaiting);
            return Optional.empty();
        }
        return last.filter(opened -> !opened.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .filter(session -> session.abandon(reason));
    }
}
