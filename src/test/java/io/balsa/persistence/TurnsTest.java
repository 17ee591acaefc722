package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class TurnsTest {
    private final Turns turns = new Turns();

    @Test
    void aRequestWaitsForThoseOfItsEntityHoweverTheyEnd() {
        CompletableFuture<String> write = new CompletableFuture<>();
        turns.take("ann", () -> write);
        turns.take("ann", () -> {
            throw new IllegalStateException("unsent");
        });

        CompletionStage<String> read = turns.take("ann", () -> CompletableFuture.completedFuture("read"));

        assertThat(turns.take("bob", () -> CompletableFuture.completedFuture("other")))
                .isCompleted();
        assertThat(read).isNotDone();
        write.completeExceptionally(new IllegalStateException("unknown"));
        assertThat(read).isCompletedWithValue("read");
    }
}
