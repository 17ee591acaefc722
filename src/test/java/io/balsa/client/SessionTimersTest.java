package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Renewals and the notice of a loss depend on no thread that other code of the process can block. */
final class SessionTimersTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @Test
    void aTimerFiresWhileTheDelayThreadOfTheJdkIsBlocked() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        CompletableFuture<Void> fired = new CompletableFuture<>();
        try {
            CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> {
                        blocked.complete(null);
                        released.join();
                    });
            assertThat(blocked).succeedsWithin(LIMIT);

            Future<?> _ = new Timers(ClientEnvironment.REAL).after(Duration.ofMillis(1), () -> fired.complete(null));

            assertThat(fired).succeedsWithin(LIMIT);
        } finally {
            released.complete(null);
        }
    }
}
