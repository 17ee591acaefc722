package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The thread that runs the callbacks of a program in the place of the client's own. */
final class CallbackThreadTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final CallbackThread callbacks = new CallbackThread(
            10_000, new CallGathering(CallGathering.LONGEST, () -> {}, ClientEnvironment.REAL), ClientEnvironment.REAL);

    @Test
    void callbacksRunInTheOrderOfTheAnswersAndNotOnTheAnsweringThread() {
        List<Integer> order = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 1000; i++) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            callbacks.completing(answer).thenAccept(number -> order.add(callbacks.isCurrentThread() ? number : -1));
            answer.complete(i);
        }

        callbacks.await(LIMIT);

        assertThat(order).isEqualTo(IntStream.range(0, 1000).boxed().toList());
        assertThat(callbacks.isCurrentThread()).isFalse();
    }

    @Test
    void aCallbackThatBlocksIsPassed() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> ofLaterCallback = new CompletableFuture<>();
        CompletionStage<String> blocking = callbacks.completing(first).thenApply(answer -> ofLaterCallback.join());
        first.complete("first");

        callbacks.completing(CompletableFuture.completedFuture("later")).thenAccept(ofLaterCallback::complete);

        assertThat(blocking).succeedsWithin(LIMIT).isEqualTo("later");
    }

    @Test
    void aCallbackThatWaitsForALaterStageFailsAtOnce() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> waiting = new CompletableFuture<>();
        callbacks
                .completing(first)
                .thenApply(answer -> callbacks
                        .completing(new CompletableFuture<String>())
                        .thenApply(String::strip)
                        .toCompletableFuture()
                        .join())
                .whenComplete((answer, failure) -> waiting.complete(failure.getMessage()));

        first.complete("first");

        assertThat(waiting).succeedsWithin(LIMIT).asString().contains("Use thenCompose");
    }

    @Test
    void itIsFullWhileTooManyAnswersWait() {
        CompletableFuture<byte[]> first = new CompletableFuture<>();
        CompletionStage<Boolean> fullInCallback = callbacks.completing(first).thenApply(answer -> {
            callbacks.completing(CompletableFuture.completedFuture(new byte[10_000]));
            return callbacks.isFull();
        });

        first.complete(new byte[0]);

        assertThat(fullInCallback).succeedsWithin(LIMIT).isEqualTo(true);
        callbacks.await(LIMIT);
        assertThat(callbacks.isFull()).isFalse();
    }
}
