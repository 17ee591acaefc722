package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The open futures and sessions of a client, which end when the client is closed. Without this class, a request that
 * was sent to a stopped actor would never complete.
 */
final class PendingFutures {
    /** The listeners of the open futures and sessions. Each is called with the reason when the client is closed. */
    private final Set<Consumer<String>> open = Collections.synchronizedSet(new LinkedHashSet<>());

    private final Set<Delivery> deliveries = ConcurrentHashMap.newKeySet();

    /** Empty until the client is closed. */
    private volatile String reason = "";

    /** A thread completes a future, and runs the actions that depend on it. */
    private static final class Delivery {
        private final Thread thread = Thread.currentThread();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
    }

    private final class Tracked<T> extends OutcomeFuture<T> {
        @Override
        public boolean complete(T value) {
            return deliver(() -> super.complete(value));
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            return deliver(() -> super.completeExceptionally(failure));
        }
    }

    /**
     * Sends a request and returns its future, which fails at once when the client is closed.
     *
     * @param cutOff makes the outcome from the reason, if the client is closed after the request was sent
     */
    <T> CompletionStage<T> open(Consumer<OutcomeFuture<T>> request, Function<String, Outcome<T>> cutOff) {
        OutcomeFuture<T> future = new Tracked<>();
        Consumer<String> end = why -> future.accept(cutOff.apply(why));
        open.add(end);
        // Checked after adding the future, because close() may have run before.
        if (isClosed()) {
            future.accept(new Outcome.Unavailable<>(reason));
        } else {
            request.accept(future);
        }
        return future.whenComplete((value, failure) -> open.remove(end));
    }

    /** Wraps the receiver of an answer that has no future here, so that {@link #awaitDeliveries} waits for it too. */
    <T> Consumer<T> tracked(Consumer<T> receiver) {
        return answer -> deliver(() -> {
            receiver.accept(answer);
            return true;
        });
    }

    private boolean deliver(BooleanSupplier completion) {
        Delivery delivery = new Delivery();
        deliveries.add(delivery);
        try {
            return completion.getAsBoolean();
        } finally {
            deliveries.remove(delivery);
            delivery.ended.complete(null);
        }
    }

    /**
     * Waits until other threads have passed on the answers that {@link #close} came too late for. Until then, a stage
     * that depends on such an answer is still pending.
     */
    void awaitDeliveries(Duration limit) {
        CompletableFuture<?>[] others = deliveries.stream()
                .filter(delivery -> !delivery.thread.equals(Thread.currentThread()))
                .map(delivery -> delivery.ended)
                .toArray(CompletableFuture<?>[]::new);
        Waits.uninterruptibly(CompletableFuture.allOf(others), limit);
    }

    /** Calls a listener with the reason when the client is closed, perhaps twice, unless it is removed before. */
    void addListener(Consumer<String> listener) {
        open.add(listener);
        if (isClosed()) {
            listener.accept(reason);
        }
    }

    void removeListener(Consumer<String> listener) {
        open.remove(listener);
    }

    int size() {
        return open.size();
    }

    boolean isClosed() {
        return !reason.isEmpty();
    }

    /** Fails all open futures, and all later ones. */
    void close(String why) {
        reason = why;
        List.copyOf(open).forEach(listener -> listener.accept(why));
    }
}
