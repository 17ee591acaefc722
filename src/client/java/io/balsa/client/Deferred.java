package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import io.balsa.threads.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A value that the first request fetches from the cluster, such as the shards of a set. Requests that come meanwhile
 * wait in their order, up to {@code raft.client.max-pending} bytes. If the fetch fails, they fail without having been
 * sent, and the next request tries again. Thread-safe.
 */
@InternalApi
public final class Deferred<T> {
    private static final int REQUEST_OVERHEAD = 256;

    private final Connection connection;
    private final Supplier<CompletionStage<T>> fetch;
    private List<Waiting<T, ?>> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean isFetching;

    /** Null until it is fetched, and all requests that have waited are sent. */
    private volatile T value;

    private record Waiting<T, R>(Function<T, ? extends CompletionStage<R>> request, CompletableFuture<R> result) {
        /** Cancelling the result reaches the request, which may have to take a command from the stash. */
        void send(T value) {
            if (result.isDone()) {
                return;
            }
            try {
                CompletionStage<R> sent = request.apply(value);
                sent.handle((reply, failure) ->
                        failure == null ? result.complete(reply) : result.completeExceptionally(failure));
                Future<?> _ = result.whenComplete(
                        (reply, failure) -> sent.toCompletableFuture().cancel(false));
            } catch (RuntimeException refused) {
                result.completeExceptionally(refused);
            }
        }
    }

    /** @param fetch its stage, and those of the requests, must complete as the stages of this connection do */
    public Deferred(Connection connection, Supplier<CompletionStage<T>> fetch) {
        this.connection = connection;
        this.fetch = fetch;
    }

    /** Returns an object for each shard of a set. Without a set it is one for the connection itself, known at once. */
    public static <T> Deferred<PerShard<T>> perShard(
            Connection connection, Optional<String> set, Function<Connection, T> create) {
        set.ifPresent(ShardSet::checkName);
        Deferred<PerShard<T>> groups = new Deferred<>(
                connection, () -> connection.connectionsOf(set.orElseThrow()).thenApply(shards -> shards.map(create)));
        groups.value = set.isEmpty() ? PerShard.single(create.apply(connection)) : null;
        return groups;
    }

    public Optional<T> known() {
        return Optional.ofNullable(value);
    }

    /** Does {@link #send(int, Function)} for a small request. */
    public <R> CompletionStage<R> send(Function<T, ? extends CompletionStage<R>> request) {
        return send(0, request);
    }

    /**
     * Sends a request of about this size as soon as the value is known. Its stage must be its own, and no shared one.
     */
    public <R> CompletionStage<R> send(int bytes, Function<T, ? extends CompletionStage<R>> request) {
        T known = value;
        if (known != null) {
            return request.apply(known);
        }
        Waiting<T, R> next = new Waiting<>(request, connection.callbacks().newStage());
        enqueue(next, bytes).run();
        return next.result();
    }

    /** Returns what to do outside the lock. */
    private synchronized Runnable enqueue(Waiting<T, ?> next, int bytes) {
        if (value != null) {
            return () -> next.send(value);
        } else if (waitingBytes > connection.runtime().requestQueue().settings().maxPendingBytes()) {
            return () -> next.result()
                    .completeExceptionally(new UnavailableException(
                            "busy: requests of more than raft.client.max-pending wait for a first answer"));
        }
        waiting.add(next);
        waitingBytes += bytes + REQUEST_OVERHEAD;
        boolean isFirst = !isFetching;
        isFetching = true;
        return isFirst ? () -> fetch.get().whenComplete(this::onFetched) : () -> {};
    }

    private void onFetched(T fetched, Throwable failure) {
        if (failure != null) {
            Throwable cause = Waits.causeOf(failure);
            Throwable unsent =
                    cause instanceof OutcomeUnknownException ? new UnavailableException(cause.getMessage()) : cause;
            take(Optional.empty()).forEach(request -> request.result().completeExceptionally(unsent));
            return;
        }
        for (List<Waiting<T, ?>> next = take(Optional.of(fetched));
                !next.isEmpty();
                next = take(Optional.of(fetched))) {
            next.forEach(request -> request.send(fetched));
        }
    }

    private synchronized List<Waiting<T, ?>> take(Optional<T> fetched) {
        List<Waiting<T, ?>> taken = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        isFetching = fetched.isPresent();
        value = taken.isEmpty() ? fetched.orElse(null) : null;
        return taken;
    }
}
