package io.balsa.machine.query;

import io.balsa.protocol.Client;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries that wait for their turn. The clients take turns, so that one with many queries delays another by only one.
 *
 * <p>Each client gets its oldest and its newest query alternately. A node sends the queries of all its HTTP clients as
 * one client, and a burst from one of them must not hold up what the others send later.
 */
final class QueryQueue {
    /**
     * A query leaves the queue after this time. A client that still waits sends it again. The limit is needed because
     * an older client does not say when it gives up.
     */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

    /** The queries by client. The client whose turn is next is the first. */
    private final Map<Client, Line> lines = new LinkedHashMap<>();

    /** A query, and when it began to wait. */
    private record Queued(PendingQuery query, long since) {}

    /** The queries of one client; never empty. */
    private static final class Line {
        private final Deque<Queued> queries = new ArrayDeque<>();
        private boolean newestNext;
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    int countOf(Client client) {
        Line line = lines.get(client);
        return line == null ? 0 : line.queries.size();
    }

    void add(PendingQuery query, long now) {
        Line line = lines.computeIfAbsent(query.query().client(), first -> new Line());
        line.queries.addLast(new Queued(query, now));
    }

    /** Removes the next query of the first client that may be served. */
    Optional<PendingQuery> take(Predicate<Client> mayBeServed) {
        return lines.keySet().stream().filter(mayBeServed).findFirst().map(this::takeOf);
    }

    private PendingQuery takeOf(Client client) {
        Line line = lines.remove(client);
        Queued next = line.newestNext ? line.queries.removeLast() : line.queries.removeFirst();
        line.newestNext = !line.newestNext;
        if (!line.queries.isEmpty()) {
            lines.put(client, line);
        }
        return next.query();
    }

    /** Removes and returns the queries whose client has given up, or that have waited since before {@code oldest}. */
    List<PendingQuery> takeExpired(long now, long oldest) {
        Predicate<Queued> expired = one -> one.query().isAbandoned(now) || one.since() - oldest < 0;
        List<PendingQuery> taken = new ArrayList<>();
        for (Line line : lines.values()) {
            line.queries.stream().filter(expired).forEach(one -> taken.add(one.query()));
            line.queries.removeIf(expired);
        }
        lines.values().removeIf(line -> line.queries.isEmpty());
        return taken;
    }

    /** Returns the request numbers of a client's queries. */
    Stream<Long> requestsOf(Client client) {
        return Stream.ofNullable(lines.get(client))
                .flatMap(line -> line.queries.stream())
                .map(one -> one.query().query().request());
    }
}
