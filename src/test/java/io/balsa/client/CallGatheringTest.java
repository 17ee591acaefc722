package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.ClientSettings;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The calls that the callbacks of one batch make travel together, and no callback can hold them for long. */
final class CallGatheringTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);

    private final AtomicInteger called = new AtomicInteger();
    private final CompletableFuture<Integer> calledWhenWoken = new CompletableFuture<>();
    private final CompletableFuture<Void> goOn = new CompletableFuture<>();
    private final CallGathering patient =
            new CallGathering(HOUR, () -> calledWhenWoken.complete(called.get()), ClientEnvironment.REAL);

    @AfterEach
    void end() {
        goOn.complete(null);
        patient.end();
    }

    @Test
    void theClientIsWokenAfterTheLastCallbackOfABatch() {
        answer(patient, 20);
        assertThat(patient.letsClientWait(0)).isTrue();

        goOn.complete(null);

        assertThat(calledWhenWoken).succeedsWithin(LIMIT).isEqualTo(20);
        assertThat(patient.letsClientWait(0)).isFalse();
    }

    @Test
    void aLoneAnswerHoldsNothingBack() {
        answer(patient, 1);

        assertThat(patient.letsClientWait(0)).isFalse();
    }

    @Test
    void aCallWakesTheClientAlthoughTheCallbacksNeverEnd() {
        RequestQueue queue = new RequestQueue(new ClientSettings(LIMIT, 8, 10_000, 1000, 100, false), System::nanoTime);
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        queue.setWaker(() -> woken.complete(queue.gathering().isUnderWay()));

        queue.gathering().begin();
        queue.submit(new byte[1], outcome -> {});

        assertThat(woken).succeedsWithin(LIMIT).isEqualTo(false);
    }

    @Test
    void gatheringsThatFollowEachOtherDoNotAddUp() {
        patient.begin();
        assertThat(patient.letsClientWait(0)).isTrue();
        patient.end();
        patient.begin();

        assertThat(patient.letsClientWait(HOUR.toNanos() - 1)).isTrue();
        assertThat(patient.letsClientWait(HOUR.toNanos())).isFalse();
    }

    /** Gives so many answers to callbacks that wait for {@link #goOn}. */
    private void answer(CallGathering gathering, int count) {
        CallbackThread callbacks = new CallbackThread(Long.MAX_VALUE, gathering, ClientEnvironment.REAL);
        for (int i = 0; i < count; i++) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            callbacks.completing(answer).thenRun(() -> {
                called.incrementAndGet();
                Waits.uninterruptibly(goOn, LIMIT);
            });
            answer.complete(i);
        }
    }
}
