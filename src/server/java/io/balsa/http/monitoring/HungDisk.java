package io.balsa.http.monitoring;

import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The raft actor saves its term and vote itself, so it answers nothing while the disk hangs. A probe must then say
 * so, and not wait with it.
 */
final class HungDisk {
    /** An actor that has not answered in this time, while the disk has not either, is waiting for the disk. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private HungDisk() {}

    /** Returns the answer to a question; empty as soon as the disk holds it up. */
    static <T> CompletableFuture<Optional<T>> cutsShort(CompletionStage<T> question, Supplier<Duration> wait) {
        CompletableFuture<Optional<T>> answer = question.thenApply(Optional::of).toCompletableFuture();
        watch(answer, wait);
        return answer;
    }

    private static <T> void watch(CompletableFuture<Optional<T>> answer, Supplier<Duration> wait) {
        TimerThread.unlessDone(answer, PATIENCE, () -> {
            if (wait.get().compareTo(PATIENCE) >= 0) {
                answer.complete(Optional.empty());
            } else {
                watch(answer, wait);
            }
        });
    }
}
