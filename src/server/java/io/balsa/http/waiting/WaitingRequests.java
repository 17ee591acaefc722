package io.balsa.http.waiting;

import io.balsa.InternalApi;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.http.socket.OpenConnection;
import io.balsa.protocol.ClientRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The requests that wait for a lock or a change. Each of them keeps a connection for minutes, so their number has a
 * limit. They take no slots of ordinary requests.
 */
@InternalApi
public final class WaitingRequests {
    /** The longest time that a request may wait. */
    static final Duration LONGEST = ClientRequest.Query.LONGEST_WAIT;

    private static final String AFTER = "after";
    private static final String WAIT = "wait";

    /** The memory for one read of a waiting request: the largest usual answer, and a copy. */
    private static final long READ_BYTES = 2 * 1024 * 1024;

    private static final int FEWEST_READS = 4;
    private static final int MOST_READS = 32;

    /** Room for the queries of clients that have gone, in addition to one for each request that may wait. */
    private static final int SPARE_QUERIES = 1000;

    private final int most;
    private final AtomicInteger count = new AtomicInteger();

    /** The part of {@link #count} that only keeps a slot. It does not slow down the queries of the others. */
    private final AtomicInteger kept = new AtomicInteger();

    private final WaitLimit.Load load;

    /**
     * @param most {@code raft.http.max-waiting}
     * @param readBytes the memory for the answers to reads at the same time
     * @param backlog returns true while clients have left too many answers unread
     */
    public WaitingRequests(int most, long readBytes, BooleanSupplier backlog) {
        this.load = new WaitLimit.Load(
                () -> count.get() - kept.get(), new AtomicInteger(), new ReadLimiter(readsAtOnce(readBytes), backlog));
        this.most = most;
    }

    /** Returns how many reads may be under way with this memory for their answers. */
    public static int readsAtOnce(long bytes) {
        return (int) Math.max(FEWEST_READS, Math.min(MOST_READS, bytes / READ_BYTES));
    }

    /** Returns the number of waiting requests. */
    public int count() {
        return count.get();
    }

    /** Returns whether a request has the parameter {@code wait}. */
    public static boolean mayWait(HttpRequest request) {
        String query = request.getUri().rawQueryString().orElse("");
        return ("&" + query).contains("&" + WAIT + "=");
    }

    /** Returns how long a request wants to wait; zero by default. */
    public static Duration wait(RoutedRequest routed) {
        Duration wait = routed.query(WAIT)
                .map(text -> RoutedRequest.duration(WAIT, text))
                .orElse(Duration.ZERO);
        if (wait.compareTo(LONGEST) > 0) {
            throw HttpProblem.badRequest("wait must be at most " + LONGEST.toMinutes() + "m");
        }
        return wait;
    }

    /**
     * Returns the parameter {@code after}, from which on the client wants to know changes.
     *
     * @throws HttpProblem when the request would wait without it
     */
    public static OptionalLong after(RoutedRequest routed) {
        OptionalLong after = routed.number(AFTER, 0);
        if (after.isEmpty() && !wait(routed).isZero()) {
            throw HttpProblem.badRequest(
                    "wait needs after=, the index or fence of an earlier answer, to say which changes are new");
        }
        return after;
    }

    /**
     * Calls a handler that may wait as long as the parameter {@code wait} says.
     *
     * @throws HttpProblem when too many requests wait already; the handler is not called then
     */
    public <T> CompletionStage<T> handle(RoutedRequest routed, Function<WaitLimit, CompletionStage<T>> handler) {
        Duration wait = wait(routed);
        if (wait.isZero()) {
            return handler.apply(new WaitLimit(wait, new CompletableFuture<>(), WaitLimit.Load.none()));
        }
        takeSlot(routed.request());
        WaitLimit limit = new WaitLimit(wait, ConnectionStage.readerGone(routed.request()), load);
        return CompletableFuture.completedFuture(limit)
                .thenCompose(handler)
                .whenComplete((answer, failure) -> count.decrementAndGet());
    }

    /**
     * Gives a connection the slot of a waiting request, until the stage that {@code begin} returns completes.
     *
     * @throws HttpProblem when too many requests wait already; {@code begin} is not called then
     */
    public CompletionStage<?> keep(HttpRequest request, Supplier<CompletionStage<?>> begin) {
        takeSlot(request);
        kept.incrementAndGet();
        return begin.get().whenComplete((ended, failure) -> {
            kept.decrementAndGet();
            count.decrementAndGet();
        });
    }

    private void takeSlot(HttpRequest request) {
        Optional<String> refusal = refusal(count.incrementAndGet(), request);
        if (refusal.isPresent()) {
            count.decrementAndGet();
            throw HttpProblem.unavailable(refusal.get());
        }
    }

    /** Runs the read with which a request ends. If the request could wait, thousands may end together. */
    public <T> CompletionStage<T> read(RoutedRequest routed, Supplier<CompletionStage<T>> read) {
        if (wait(routed).isZero()) {
            return read.get();
        }
        count.incrementAndGet();
        return load.turns().run(read).whenComplete((answer, failure) -> count.decrementAndGet());
    }

    /** Returns why a request may not wait. Otherwise frees its ordinary slot. */
    private Optional<String> refusal(int number, HttpRequest request) {
        if (number > most) {
            return Optional.of(
                    most + " requests wait for a lock or a change, as many as raft.http.max-waiting, the heap"
                            + " and the limit of open files allow; ask another node");
        }
        if (load.queries().get() >= 2 * most + SPARE_QUERIES) {
            return Optional.of("too many clients have closed their connections while they waited; ask another node");
        }
        return ConnectionStage.startWaiting(request)
                ? Optional.empty()
                : Optional.of("as many large requests as raft.http.max-connections wait; send at most "
                        + OpenConnection.SMALL_BYTES + " bytes, on a new connection");
    }
}
