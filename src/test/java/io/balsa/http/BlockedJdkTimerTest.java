package io.balsa.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Survey;
import io.balsa.client.Timers;
import io.balsa.http.monitoring.EventRing;
import io.balsa.http.waiting.WaitLimit;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An embedded node serves HTTP in a program that may block the JDK's one thread for delays. */
final class BlockedJdkTimerTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @BeforeEach
    void block() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(() -> {
            blocked.complete(null);
            released.join();
        });
        assertThat(blocked).succeedsWithin(LIMIT);
    }

    @AfterEach
    void release() {
        released.complete(null);
    }

    @Test
    void aWaitingRequestAsksAgain() {
        AtomicInteger queries = new AtomicInteger();

        CompletionStage<Integer> second = new WaitLimit(
                        Duration.ofMinutes(1), new CompletableFuture<>(), WaitLimit.Load.none())
                .until(answer -> answer == 2, wait -> CompletableFuture.completedStage(queries.incrementAndGet()));

        assertThat(second).succeedsWithin(LIMIT).isEqualTo(2);
    }

    @Test
    void aSurveyDoesNotWaitForASilentMember() {
        EntryId end = new EntryId(1, 1);
        Status status = new Status(
                1,
                "c",
                "main",
                "n1",
                "follower",
                1,
                Optional.empty(),
                Optional.empty(),
                false,
                end,
                end,
                1,
                1,
                1,
                0,
                "ok",
                List.of(),
                Optional.empty(),
                Optional.empty());

        CompletionStage<Map<String, Status>> view = Survey.take(
                address -> address.equals("a1") ? CompletableFuture.completedStage(status) : new CompletableFuture<>(),
                List.of("a1", "a2"),
                new Survey.Timeouts(Duration.ofMillis(1), Duration.ZERO),
                Timers.OF_PROCESS);

        assertThat(view).succeedsWithin(LIMIT);
    }

    @Test
    void aStreamOfEventsGetsItsSignOfLife() {
        assertThat(new EventRing("a", 1).after(0, Duration.ofMillis(1))).succeedsWithin(LIMIT);
    }
}
