package io.balsa.http;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The open connections of a server, with limits. Thread-safe.
 *
 * <p>Clients keep idle connections open, which could take all places. So before the table is full, it closes the
 * connection that has been idle for longest, and never one with a request under way.
 *
 * <p>Requests under way have a lower limit than connections. The difference is reserved for requests that must always
 * be answered, those of {@code HealthRoutes}.
 */
final class ConnectionTable {
    /**
     * Reserved places beyond the limit for ordinary requests. There are as many again for connections that are being
     * closed.
     */
    private static final int SPARE = 8;

    private final int limit;
    private final Set<Connection> busy = new HashSet<>();

    /** Idle connections, the longest idle one first. */
    private final Set<Connection> idle = new LinkedHashSet<>();

    /**
     * @param limit the most ordinary requests under way at a time
     */
    ConnectionTable(int limit) {
        this.limit = limit;
    }

    /** A connection that can be closed. */
    interface Connection {
        /** Closes it once no request is under way; called from any thread. */
        void close();
    }

    /** Returns the most connections at a time. */
    int places() {
        return limit + 2 * SPARE;
    }

    /** Returns true if more requests are under way than the limit for ordinary requests. */
    synchronized boolean isCrowded() {
        return busy.size() > limit;
    }

    void opened(Connection connection) {
        add(connection).ifPresent(Connection::close);
    }

    /** Adds a connection. Returns the one to close if the table is nearly full. */
    private synchronized Optional<Connection> add(Connection connection) {
        idle.add(connection);
        if (idle.size() + busy.size() < limit + SPARE) {
            return Optional.empty();
        }
        Iterator<Connection> longest = idle.iterator();
        Connection closing = longest.next();
        longest.remove();
        return Optional.of(closing);
    }

    synchronized void markBusy(Connection connection) {
        idle.remove(connection);
        busy.add(connection);
    }

    synchronized void markIdle(Connection connection) {
        busy.remove(connection);
        idle.add(connection);
    }

    synchronized void closed(Connection connection) {
        idle.remove(connection);
        busy.remove(connection);
    }
}
