package io.balsa.http.waiting;

import io.balsa.InternalApi;
import io.balsa.http.handler.HttpProblem;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets a few reads run at a time, and the others in their order. Thousands of waiting requests may begin or end
 * together, and the answer to each may have a megabyte. Thread-safe.
 */
@InternalApi
public final class ReadLimiter {
    private static final Duration BEAT = Duration.ofMillis(100);

    private final Queue<CompletableFuture<Void>> queue = new ArrayDeque<>();
    private final int atOnce;
    private final BooleanSupplier paused;
    private int free;
    private CompletableFuture<Void> beat = CompletableFuture.completedFuture(null);

    /**
     * @param paused returns true while no read may begin, because clients have not read the earlier answers
     */
    public ReadLimiter(int atOnce, BooleanSupplier paused) {
        this.paused = paused;
        this.atOnce = atOnce;
        this.free = atOnce;
    }

    int atOnce() {
        return atOnce;
    }

    /**
     * Runs a read in its turn. If a read finds the cluster unavailable, the queued ones fail with it: each of them
     * would otherwise wait for its own timeout, one after the other.
     *
     * @param read its stage must complete on an executor, or a long queue would overflow the stack
     */
    public <T> CompletionStage<T> run(Supplier<CompletionStage<T>> read) {
        return take().thenCompose(turn ->
                untilReleased().thenCompose(now -> read.get()).whenComplete((answer, failure) -> end(failure)));
    }

    private CompletionStage<Void> untilReleased() {
        return paused.getAsBoolean()
                ? nextBeat().thenCompose(later -> untilReleased())
                : CompletableFuture.completedFuture(null);
    }

    /** Returns a stage that completes within {@link #BEAT}, the same one for all callers until then. */
    synchronized CompletionStage<Void> nextBeat() {
        if (beat.isDone()) {
            beat = TimerThread.pause(BEAT);
        }
        return beat;
    }

    private synchronized CompletableFuture<Void> take() {
        if (free > 0) {
            free--;
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        queue.add(turn);
        return turn;
    }

    private void end(Throwable failure) {
        if (failure != null && HttpProblem.of(failure).type().isPassing()) {
            takeQueued().forEach(turn -> turn.completeExceptionally(failure));
        }
        CompletableFuture<Void> next = next();
        if (next != null) {
            next.complete(null);
        }
    }

    private synchronized List<CompletableFuture<Void>> takeQueued() {
        List<CompletableFuture<Void>> queued = List.copyOf(queue);
        queue.clear();
        return queued;
    }

    private synchronized CompletableFuture<Void> next() {
        if (queue.isEmpty()) {
            free++;
        }
        return queue.poll();
    }
}
