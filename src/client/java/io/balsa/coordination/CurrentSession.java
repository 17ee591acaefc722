package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.Deferred;
import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The session of a {@link Coordination} in each group that it uses. Reports a loss, and opens another session when it
 * is asked for one.
 */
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
    private final Map<Connection, CompletableFuture<KeptSession>> current = new LinkedHashMap<>();
    private final Map<Connection, Deferred<KeptSession>> turns = new HashMap<>();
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
     * Returns a session that is alive. Threads that ask at the same time get the same one, in the order of their calls.
     * The outcome is never unknown: a session whose id has not arrived holds nothing.
     */
    CompletionStage<KeptSession> in(Connection group) {
        return turnsIn(group)
                .map(waiting -> waiting.send(CompletableFuture::completedFuture))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new UnavailableException("the coordination client is closed")));
    }

    private synchronized Optional<Deferred<KeptSession>> turnsIn(Connection group) {
        if (closed) {
            return Optional.empty();
        }
        if (!current.containsKey(group) || hasEnded(current.get(group))) {
            CompletableFuture<KeptSession> opening = KeptSession.open(group, timeToLive, renewalInterval)
                    .handle((session, failure) -> onOpened(group, session, failure))
                    .toCompletableFuture();
            current.put(group, opening);
            turns.put(group, new Deferred<>(group, () -> opening));
        }
        return Optional.of(turns.get(group));
    }

    private KeptSession onOpened(Connection group, KeptSession session, Throwable failure) {
        if (failure != null) {
            RuntimeException cause = Operation.unchecked(failure);
            throw cause instanceof OutcomeUnknownException ? new UnavailableException(cause.getMessage()) : cause;
        }
        if (session.isAlive()) {
            String place = group == connection
                    ? ""
                    : "in the shard " + group.runtime().shard().orElseThrow() + ", ";
            session.addListener(reason -> report(place + reason));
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
     * @return the sessions that were alive. They stay open in the cluster until they are closed there or expire
     */
    List<KeptSession> abandon(String reason) {
        List<CompletableFuture<KeptSession>> last;
        synchronized (this) {
            closed = true;
            last = List.copyOf(current.values());
        }
        List<KeptSession> alive = new ArrayList<>();
        for (CompletableFuture<KeptSession> opening : last) {
            if (!opening.isDone()) {
                Future<?> _ = opening.thenAccept(KeptSession::closeWithoutWaiting);
            } else if (!opening.isCompletedExceptionally() && opening.join().abandon(reason)) {
                alive.add(opening.join());
            }
        }
        return alive;
    }
}
