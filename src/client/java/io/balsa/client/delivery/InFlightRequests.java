package io.balsa.client.delivery;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The open requests, in the order in which they were accepted, and every attempt that may still be answered. */
@InternalApi
public final class InFlightRequests {
    private final Set<PendingRequest> open = new LinkedHashSet<>();
    private final Map<Long, Attempt> attempts = new HashMap<>();

    /**
     * The servers that may have an open request. The set saves a search through thousands of requests for each other
     * server.
     */
    private final Set<Endpoint> used = new LinkedHashSet<>();

    /** The open batches of commands, so that a command need not pass thousands of waiting queries. */
    private final Set<CommandBatch> batches = new LinkedHashSet<>();

    /** The server that has every open request, for the same reason; null if there is none, or that is unknown. */
    private Endpoint withAll;

    private long requests;

    /** One message to one server for a request. */
    record Attempt(PendingRequest pending, Endpoint endpoint, int number, long sentAt) {
        /** Returns whether this is the latest attempt. */
        boolean isLast() {
            return pending.attempts() == number;
        }
    }

    /**
     * Returns a random number to start numbering requests from. An answer is matched to its request only by this
     * number, so other processes must not be able to guess it.
     */
    public static long randomFirstNumber() {
        return new SecureRandom().nextLong() >>> 2;
    }

    /**
     * @param numbers the number before the first request
     */
    public InFlightRequests(long numbers) {
        this.requests = numbers;
    }

    void accept(PendingRequest pending) {
        add(pending);
        withAll = null;
    }

    void acceptAndSend(PendingRequest pending, Endpoint endpoint, Target target, long now) {
        add(pending);
        send(pending, endpoint, target, now);
    }

    private void add(PendingRequest pending) {
        open.add(pending);
        pending.whenUnsent(() -> withAll = null);
        if (pending instanceof CommandBatch batch) {
            batches.add(batch);
        }
    }

    void send(PendingRequest pending, Endpoint endpoint, Target target, long now) {
        long request = ++requests;
        addAttempt(request, pending, endpoint, now);
        endpoint.send(target, request, pending.message(), pending.bytes(), pending.awaitedUntil() - now);
    }

    /**
     * Accepts a request that a node has already sent on this client's behalf. It reuses the number of a request that
     * has just ended.
     */
    public void adopt(long request, PendingRequest pending, Endpoint endpoint, long now) {
        accept(pending);
        addAttempt(request, pending, endpoint, now);
    }

    private void addAttempt(long request, PendingRequest pending, Endpoint endpoint, long now) {
        pending.sent(request, endpoint, now);
        used.add(endpoint);
        withAll = endpoint == withAll ? withAll : null;
        attempts.put(request, new Attempt(pending, endpoint, pending.attempts(), now));
    }

    /** Asks a server which queries of this client wait there. Returns the request number. */
    long askForWaitingList(Endpoint endpoint, Target target) {
        endpoint.send(target, ++requests, Request.Query.waiting(0), 0, Endpoint.NO_TIMEOUT);
        return requests;
    }

    /**
     * Asks a server which queries of this client it is working on. Any server answers this question at once, so it may
     * overtake queries. Returns the request number.
     */
    long askForQueriesAtWork(Endpoint endpoint, Target target) {
        Request question =
                new Request.Query(Consistency.STALE, Request.Query.ANY_AGE, true, new byte[0][], Optional.of(0L));
        endpoint.send(target, ++requests, question, 0, Endpoint.NO_TIMEOUT);
        return requests;
    }

    /** Removes and returns the attempt with this request number; none if its request has ended. */
    Optional<Attempt> takeAttempt(long request) {
        return Optional.ofNullable(attempts.remove(request));
    }

    /** Removes a request with all its attempts. */
    void remove(PendingRequest pending) {
        open.remove(pending);
        if (pending instanceof CommandBatch batch) {
            batches.remove(batch);
        }
        pending.requests().forEach(attempts::remove);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    List<PendingRequest> select(Predicate<PendingRequest> filter) {
        List<PendingRequest> selected = new ArrayList<>();
        for (PendingRequest pending : open) {
            if (filter.test(pending)) {
                selected.add(pending);
            }
        }
        return selected;
    }

    /** Returns the requests that this server does not have, if they match. */
    List<PendingRequest> notWith(Endpoint endpoint, Predicate<PendingRequest> filter) {
        List<PendingRequest> others =
                endpoint == withAll ? new ArrayList<>() : select(pending -> !pending.isWith(endpoint));
        withAll = others.isEmpty() ? endpoint : withAll;
        others.removeIf(filter.negate());
        return others;
    }

    /** Returns the requests that no server has, if they match. */
    List<PendingRequest> unsent(Predicate<PendingRequest> filter) {
        return withAll != null ? List.of() : select(pending -> pending.isWaiting() && filter.test(pending));
    }

    /** Returns the open batches of commands that are not urgent. */
    List<CommandBatch> ordinaryBatches() {
        List<CommandBatch> ordinary = new ArrayList<>(batches);
        ordinary.removeIf(batch -> batch.lane() != Lane.COMMAND);
        return ordinary;
    }

    long count(Predicate<PendingRequest> filter) {
        return sum(pending -> filter.test(pending) ? 1 : 0);
    }

    /**
     * Returns how many commands are in flight to this server, of those that count against the {@link Throttle#budget}.
     */
    long commandsWith(Endpoint endpoint) {
        return sum(pending -> pending.lane() == Lane.COMMAND && pending.isWith(endpoint) ? pending.commands() : 0);
    }

    long sum(ToLongFunction<PendingRequest> number) {
        long sum = 0;
        for (PendingRequest pending : open) {
            sum += number.applyAsLong(pending);
        }
        return sum;
    }

    /**
     * Returns the time from which this server is overdue with a message; empty if it has no open request.
     *
     * @param allowed gives the nanoseconds for which the server may be silent after a request
     */
    OptionalLong silentSince(Endpoint endpoint, ToLongFunction<PendingRequest> allowed) {
        if (!used.contains(endpoint)) {
            return OptionalLong.empty();
        }
        long earliest = Long.MAX_VALUE;
        for (PendingRequest pending : open) {
            if (pending.isWith(endpoint)) {
                long since = Math.max(pending.sentAt(), endpoint.heardAt());
                earliest = Math.min(earliest, since + allowed.applyAsLong(pending));
            }
        }
        if (earliest == Long.MAX_VALUE) {
            used.remove(endpoint);
            return OptionalLong.empty();
        }
        return OptionalLong.of(earliest);
    }
}
