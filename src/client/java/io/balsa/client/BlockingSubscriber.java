package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Calls a subscriber of the program, which may block, with one delivery at a time on a thread for callbacks. */
final class BlockingSubscriber {
    private static final Log LOG = new Log(Connection.class);

    private final Consumer<Delivered> subscriber;
    private final Executor threads;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private CompletionStage<Void> last = CompletableFuture.completedFuture(null);
    private volatile boolean ended;

    private BlockingSubscriber(Consumer<Delivered> subscriber, Executor threads) {
        this.threads = threads;
        this.subscriber = subscriber;
    }

    static Subscriber of(
            long from,
            Consumer<Delivered> subscriber,
            CompletionStage<?> cancelled,
            Consumer<? super Outcome<Void>> ended,
            ClientEnvironment environment) {
        BlockingSubscriber calls = new BlockingSubscriber(subscriber, environment.callbacks());
        return new Subscriber(from, calls::queue, cancelled, outcome -> {
            calls.ended = true;
            ended.accept(outcome);
        });
    }

    private CompletionStage<Void> queue(Delivered delivered) {
        last = last.thenRunAsync(() -> OwnThreads.withLoader(loader, () -> call(delivered)), threads);
        return last;
    }

    private void call(Delivered delivered) {
        try {
            if (!ended && !delivered.entries().isEmpty()) {
                subscriber.accept(delivered);
            }
        } catch (RuntimeException | Error mistake) {
            LOG.error("a subscriber has thrown an exception, which ends its subscription", mistake);
            throw mistake;
        }
    }
}
