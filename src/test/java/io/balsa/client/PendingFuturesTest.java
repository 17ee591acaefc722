package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome;
import io.balsa.it.fixture.Waiting;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** No future stays open after its client has ended, whenever and however that happened. */
final class PendingFuturesTest {
    private final PendingFutures futures = new PendingFutures();
    private final AtomicReference<OutcomeFuture<Long>> asked = new AtomicReference<>();

    @Test
    void whatIsOpenAtTheEndFails() {
        CompletionStage<Long> kept = open();
        assertThat(asked.get()).isNotDone();

        futures.close("the client is closed");

        assertFailed(kept);
    }

    @Test
    void aCommandThatMayHaveBeenSentIsUnknownAtTheEnd() {
        CompletionStage<Long> command = futures.open(asked::set, Outcome.Unknown::new);

        futures.close("the client is closed");

        assertThat(command)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void whatComesLaterFailsAtOnce() {
        futures.close("the client is closed");

        assertFailed(open());
        assertThat(asked.get()).as("nobody is asked").isNull();
    }

    @Test
    void whatWasKeptStays() {
        CompletionStage<Long> kept = open();
        asked.get().accept(new Outcome.Done<>(7L));

        futures.close("the client is closed");

        assertThat(kept.toCompletableFuture()).isCompletedWithValue(7L);
    }

    @Test
    void anAnswerThatAnotherThreadIsPassingOnIsAwaited() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Long> stage = new CompletableFuture<>();
        Consumer<Long> receiver = futures.tracked(answer -> {
            begun.complete(null);
            Waits.uninterruptibly(stage, Duration.ofMillis(150));
            stage.complete(answer);
        });
        CompletableFuture<Void> delivered = CompletableFuture.runAsync(() -> receiver.accept(7L));
        Waiting.join(begun);

        futures.awaitDeliveries(Waiting.LIMIT);

        assertThat(stage).isCompletedWithValue(7L);
        Waiting.join(delivered);
    }

    @Test
    void aReceiverDoesNotWaitForItself() {
        Consumer<Long> receiver = futures.tracked(answer -> futures.awaitDeliveries(Waiting.LIMIT.multipliedBy(2)));

        assertThat(CompletableFuture.runAsync(() -> receiver.accept(7L))).succeedsWithin(Waiting.LIMIT);
    }

    private CompletionStage<Long> open() {
        return futures.open(asked::set, Outcome.Unavailable::new);
    }

    private static void assertFailed(CompletionStage<Long> stage) {
        assertThat(stage.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnavailableException.class);
    }
}
