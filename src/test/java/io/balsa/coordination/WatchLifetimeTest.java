package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How a watch begins in an outage, and how it ends. */
final class WatchLifetimeTest extends TwoPrograms {
    private final SharedMap map = one.map("m");

    @Test
    void aWatchThatStartsInAnOutageBeginsAfterIt() {
        CompletableFuture<String> seen = new CompletableFuture<>();
        map.put("k", "before");
        cluster.intercept(request -> {
            request.answer().accept(new Outcome.Unavailable<>("no leader is known"));
            return true;
        });

        Watch watch = map.watchAll(change -> seen.complete(change.value().orElseThrow()));
        assertThat(seen).isNotDone();
        cluster.intercept(request -> false);

        assertThat(seen).succeedsWithin(LONG).isEqualTo("before");
        watch.close();
        assertThat(watch.whenStopped()).succeedsWithin(LONG);
    }

    @Test
    void theStageOfAWatchCompletesOnlyWithTheCurrentValues() {
        List<String> seen = new CopyOnWriteArrayList<>();
        AtomicInteger attempts = new AtomicInteger();
        map.put("k", "before");
        cluster.intercept(request -> {
            boolean isDown = attempts.incrementAndGet() < 3;
            if (isDown) {
                request.answer().accept(new Outcome.Unavailable<>("no leader is known"));
            }
            return isDown;
        });

        CompletionStage<List<String>> atStart =
                map.watchAllAsync(change -> seen.add(change.key())).thenApply(watch -> List.copyOf(seen));

        assertThat(atStart).succeedsWithin(LONG).isEqualTo(List.of("k"));
    }

    @Test
    void aWatchEndsWhenItsSetIsRemoved() {
        Watch watch = map.watchAll(change -> {});

        cluster.refuse(Outcome.Refusal.SET_REMOVED);

        assertThat(watch.whenStopped().toCompletableFuture())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedException.class);
    }

    @Test
    void aWatchEndsWhenItsClientFails() {
        Watch watch = map.watchAll(change -> {});

        client.runtime().abort("the node has failed");

        assertThat(watch.whenStopped().toCompletableFuture())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(UnavailableException.class);
    }
}
