package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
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
