package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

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

    private final CallbackThread callbacks = new CallbackThread(10_000);

    @Test
    void callbacksRunInTheOrderOfTheAnswersAndNotOnTheAnsweringThread() {
        List<Integer> order = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 1000; i++) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            callbacks.completing(answer).thenAccept(number -> order.add(callbacks.isCurrentThread() ? number : -1));
            answer.complete(i);
        }

        callbacks.awaitCallbacks(LIMIT);

        assertThat(order).isEqualTo(IntStream.range(0, 1000).boxed().toList());
        assertThat(callbacks.isCurrentThread()).isFalse();
    }

    @Test
    void aCallbackThatWaitsForALaterAnswerGetsIt() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletionStage<String> waiting = callbacks.completing(first).thenApply(answer -> callbacks
                .completing(CompletableFuture.completedFuture("later"))
                .toCompletableFuture()
                .join());

        first.complete("first");

        assertThat(waiting).succeedsWithin(LIMIT).isEqualTo("later");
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
        callbacks.awaitCallbacks(LIMIT);
        assertThat(callbacks.isFull()).isFalse();
    }
}
