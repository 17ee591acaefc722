package io.balsa.http.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.UnavailableException;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Reads run a few at a time. */
final class ReadLimiterTest {
    private final AtomicBoolean paused = new AtomicBoolean();
    private final ReadLimiter turns = new ReadLimiter(1, paused::get);
    private final List<CompletableFuture<String>> begun = new ArrayList<>();

    @Test
    void aReadBeginsWhenAnEarlierOneHasEnded() {
        List<CompletableFuture<String>> answers = List.of(read(), read(), read());
        assertThat(begun).hasSize(1);

        begun.get(0).completeExceptionally(HttpProblem.of(ProblemType.BAD_REQUEST, "only this one"));
        begun.get(1).complete("second");

        assertThat(begun).hasSize(3);
        assertThat(answers.get(1)).isCompletedWithValue("second");
    }

    @Test
    void queuedReadsDoNotWaitInTurnForAnUnavailableCluster() {
        List<CompletableFuture<String>> answers = List.of(read(), read(), read());

        begun.get(0).completeExceptionally(new UnavailableException("no leader"));

        assertThat(answers).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(read()).isNotDone();
        assertThat(begun).as("the turn is free again").hasSize(2);
    }

    @Test
    void noReadBeginsWhileEarlierAnswersAreUnread() {
        paused.set(true);
        CompletableFuture<String> answer =
                turns.run(() -> CompletableFuture.completedFuture("read")).toCompletableFuture();
        assertThat(answer).isNotDone();

        paused.set(false);

        assertThat(answer).succeedsWithin(Duration.ofSeconds(20));
    }

    private CompletableFuture<String> read() {
        return turns.run(() -> {
                    begun.add(new CompletableFuture<>());
                    return begun.get(begun.size() - 1);
                })
                .toCompletableFuture();
    }
}
