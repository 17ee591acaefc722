package io.balsa.http.socket;

import io.balsa.InternalApi;
import io.balsa.config.HttpSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The open connections of a server, with limits. Thread-safe.
 *
 * <p>A connection is idle, or has an ordinary request under way, or has a request that waits for a lock or a change.
 * The last two have a limit each, and there are more slots than both together. The difference is reserved for requests
 * that must always be answered, those of {@code HealthRoutes}. Clients keep idle connections open, which could take all
 * slots. So before the table is full, it closes the connection that has been idle for longest.
 *
 * <p>Thousands of connections fit into the heap only while each is small. One that has received a large request, or
 * whose client does not read its answer, may hold a megabyte. So each of these two kinds is limited to about the number
 * of ordinary requests. While there is a backlog of unread answers, new work is held back, and clients that have
 * stopped reading lose their connections.
 */
@InternalApi
public final class ConnectionTable {
    /**
     * Reserved slots beyond the limit for ordinary requests. There are as many again for connections that are being
     * closed.
     */
    private static final int SPARE = 8;

    private final int limit;
    private final int openLimit;
    private final long unreadLimit;
    private final Set<Connection> all = new HashSet<>();
    private final Set<Connection> busy = new HashSet<>();
    private final Set<Connection> waiting = new HashSet<>();
    private final Set<Connection> largeWaiting = new HashSet<>();

    /** The connections that hold an unread answer, with its bytes. */
    private final Map<Connection, Long> blocked = new HashMap<>();

    /** The idle and the large connections, each in the order in which they became so. */
    private final Set<Connection> idle = new LinkedHashSet<>();

    private final Set<Connection> large = new LinkedHashSet<>();

    /**
     * @param limit the most ordinary requests under way at a time
     * @param openLimit the most ordinary and waiting requests together; see {@link HttpSettings.Limits#open}
     * @param unreadLimit the bytes of unread answers above which they are a backlog
     */
    public ConnectionTable(int limit, int openLimit, long unreadLimit) {
        this.unreadLimit = unreadLimit;
        this.limit = limit;
        this.openLimit = openLimit;
    }

    /** A connection that can be closed. Its methods only send a message, and are called from any thread. */
    public interface Connection {
        /** Closes it once no request is under way. */
        void close();

        /** Answers the request under way with 504, because the node stops. The request may still be done. */
        void giveUp();

        /** Closes it now, and drops what it has not sent. */
        void abort();
    }

    /** Returns the most connections at a time. */
    int slots() {
        return openLimit + 2 * SPARE;
    }

    /**
     * Returns true if more requests are under way than their limits allow. During a backlog, each unread answer counts
     * as an ordinary request.
     */
    public synchronized boolean isCrowded() {
        long ordinary = busy.size() + (hasBacklog() ? unread().getCount() : 0);
        return ordinary > limit || busy.size() + waiting.size() > openLimit;
    }

    /** Returns true if the requests under way have taken the reserved slots too. */
    public synchronized boolean isOverrun() {
        return busy.size() > limit + 2 * SPARE;
    }

    /** Returns true if unread answers have too many bytes, or are more than half as many as the ordinary slots. */
    public synchronized boolean hasBacklog() {
        LongSummaryStatistics unread = unread();
        return unread.getCount() > limit / 2 || unread.getSum() > unreadLimit;
    }

    /**
     * Returns whether a connection may get a large answer now. Only waiting requests are limited here: the leader may
     * answer thousands of them at once, and nothing else would hold those answers back.
     */
    synchronized boolean hasRoomForAnswer(Connection connection) {
        if (!waiting.contains(connection)) {
            return true;
        }
        LongSummaryStatistics unread = unread();
        return unread.getCount() < limit + 2 * SPARE || unread.getSum() <= unreadLimit;
    }

    /**
     * Returns the number and the sizes of the unread answers. Busy connections, such as those that stream their answer,
     * are left out, because they already count as ordinary requests.
     */
    private LongSummaryStatistics unread() {
        return blocked.entrySet().stream()
                .filter(one -> !busy.contains(one.getKey()))
                .mapToLong(Map.Entry::getValue)
                .summaryStatistics();
    }

    synchronized boolean isEmpty() {
        return all.isEmpty();
    }

    public synchronized void opened(Connection connection) {
        all.add(connection);
        idle.add(connection);
        if (idle.size() + busy.size() + waiting.size() >= openLimit + SPARE) {
            close(idle.iterator().next());
        }
    }

    public synchronized void markBusy(Connection connection) {
        if (all.contains(connection)) {
            leaveState(connection);
            busy.add(connection);
        }
    }

    /** Frees the ordinary slot of a request that begins to wait. Returns false if too many large ones wait. */
    synchronized boolean markWaiting(Connection connection) {
        if (!busy.contains(connection)) {
            return true;
        }
        if (large.contains(connection) && !addLargeWaiting(connection)) {
            return false;
        }
        busy.remove(connection);
        waiting.add(connection);
        return true;
    }

    synchronized void markIdle(Connection connection) {
        if (all.contains(connection)) {
            leaveState(connection);
            idle.add(connection);
        }
        if (large.remove(connection)) {
            markLarge(connection);
        }
    }

    /** Notes that a connection holds many received bytes. If too many do, closes the one that is idle for longest. */
    synchronized void markLarge(Connection connection) {
        if (!all.contains(connection) || !large.add(connection)) {
            return;
        }
        if (waiting.contains(connection) && !addLargeWaiting(connection)) {
            connection.abort();
        } else if (large.size() - largeWaiting.size() >= limit + SPARE) {
            large.stream().filter(idle::contains).findFirst().ifPresent(this::close);
        }
    }

    synchronized void markSmall(Connection connection) {
        large.remove(connection);
    }

    /** Notes that a connection holds an answer which its client has not read yet. */
    public synchronized void markBlocked(Connection connection, long bytes) {
        blocked.put(connection, bytes);
    }

    /** Aborts a blocked connection whose client has stopped reading, if it is part of a backlog. */
    synchronized void stalled(Connection connection) {
        if (!busy.contains(connection) && hasBacklog()) {
            markUnblocked(connection);
            connection.abort();
        }
    }

    synchronized void markUnblocked(Connection connection) {
        blocked.remove(connection);
    }

    public synchronized void closed(Connection connection) {
        leaveState(connection);
        all.remove(connection);
        large.remove(connection);
        markUnblocked(connection);
    }

    synchronized void forEach(Consumer<Connection> action) {
        all.forEach(action);
    }

    private boolean addLargeWaiting(Connection connection) {
        return largeWaiting.size() < limit && largeWaiting.add(connection);
    }

    private void close(Connection connection) {
        idle.remove(connection);
        large.remove(connection);
        connection.close();
    }

    private void leaveState(Connection connection) {
        idle.remove(connection);
        busy.remove(connection);
        waiting.remove(connection);
        largeWaiting.remove(connection);
    }
}
