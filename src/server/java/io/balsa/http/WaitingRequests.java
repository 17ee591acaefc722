package io.balsa.http;

import io.balsa.protocol.ClientRequest;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The requests that wait for a lock or a change. Each of them keeps a connection for minutes, so their number has a
 * limit.
 */
final class WaitingRequests {
    /** The longest time that a request may wait. */
    static final Duration LONGEST = ClientRequest.Query.LONGEST_WAIT;

    private static final String AFTER = "after";
    private static final String WAIT = "wait";

    private final int most;
    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param most {@code raft.http.max-waiting}
     */
    WaitingRequests(int most) {
        this.most = most;
    }

    /** Returns the number of waiting requests. */
    int count() {
        return count.get();
    }

    /** Returns whether a request has the parameter {@code wait}. */
    static boolean mayWait(HttpRequest request) {
        String query = request.getUri().rawQueryString().orElse("");
        return ("&" + query).contains("&" + WAIT + "=");
    }

    /** Returns how long a request wants to wait; zero by default. */
    static Duration wait(RoutedRequest routed) {
        Duration wait = routed.query(WAIT)
                .map(text -> RoutedRequest.duration(WAIT, text))
                .orElse(Duration.ZERO);
        if (wait.compareTo(LONGEST) > 0) {
            throw HttpProblem.of(ProblemType.BAD_REQUEST, "wait must be at most " + LONGEST.toMinutes() + "m");
        }
        return wait;
    }

    /**
     * Returns the parameter {@code after}, from which on the client wants to know changes.
     *
     * @throws HttpProblem when the request would wait without it
     */
    static OptionalLong after(RoutedRequest routed) {
        OptionalLong after = routed.number(AFTER, 0);
        if (after.isEmpty() && !wait(routed).isZero()) {
            throw HttpProblem.of(
                    ProblemType.BAD_REQUEST,
                    "wait needs after=, the index or fence of an earlier answer, to say which changes are new");
        }
        return after;
    }

    /**
     * Calls a handler that may wait as long as the parameter {@code wait} says.
     *
     * @throws HttpProblem when too many requests wait already; the handler is not called then
     */
    <T> CompletionStage<T> handle(RoutedRequest routed, Function<WaitLimit, CompletionStage<T>> handler) {
        Duration wait = wait(routed);
        if (wait.isZero()) {
            return handler.apply(new WaitLimit(wait, new CompletableFuture<>()));
        }
        if (count.incrementAndGet() > most) {
            count.decrementAndGet();
            throw HttpProblem.of(
                    ProblemType.UNAVAILABLE, "as many requests as raft.http.max-waiting wait for a lock or a change");
        }
        return CompletableFuture.completedFuture(new WaitLimit(wait, ConnectionStage.readerGone(routed.request())))
                .thenCompose(handler)
                .whenComplete((answer, failure) -> count.decrementAndGet());
    }
}
