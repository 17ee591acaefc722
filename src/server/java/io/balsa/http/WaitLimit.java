package io.balsa.http;

import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How long a request waits: until its time is over, or its client has closed the connection.
 *
 * <p>The leader answers a waiting query when there is a change. This node cannot take such a query back, so a longer
 * wait consists of several queries. After a client has gone, the leader keeps the last one for
 * {@link #LONGEST_QUERY} at most.
 */
final class WaitLimit {
    private static final Duration LONGEST_QUERY = Duration.ofSeconds(10);

    /** A leader with too many waiting queries answers at once. The pause keeps this node from asking all the time. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final long end;
    private final CompletionStage<?> clientGone;

    /**
     * @param clientGone completes when the client has closed the connection
     */
    WaitLimit(Duration wait, CompletionStage<?> clientGone) {
        this.end = System.nanoTime() + wait.toNanos();
        this.clientGone = clientGone;
    }

    /**
     * Repeats a query until it has the wanted answer.
     *
     * @param query sends the query; the leader may wait for the given time before it answers
     * @return the wanted answer, or the last one when the wait is over
     */
    <T> CompletionStage<T> until(Predicate<T> wanted, Function<Duration, CompletionStage<T>> query) {
        Question<T> question = new Question<>(wanted, query, new CompletableFuture<>());
        ask(question);
        clientGone.thenRun(() -> ask(question));
        return question.answer();
    }

    private record Question<T>(
            Predicate<T> wanted, Function<Duration, CompletionStage<T>> query, CompletableFuture<T> answer) {

        /** Returns whether this result ends the wait early. A cluster without a leader may have one again in time. */
        boolean isFinal(T result, Throwable failure) {
            if (failure != null) {
                return !HttpProblem.of(failure).type().isPassing();
            }
            try {
                return wanted.test(result);
            } catch (HttpProblem refusal) {
                return true; // The answer is a refusal, which the caller finds when it reads the answer.
            }
        }
    }

    private <T> void ask(Question<T> question) {
        if (question.answer().isDone()) {
            return;
        }
        Duration left = left();
        question.query().apply(left).whenComplete((result, failure) -> {
            if (!left.isZero() && !question.isFinal(result, failure)) {
                Future<?> unused = TimerThread.after(PAUSE, () -> ask(question));
            } else if (failure == null) {
                question.answer().complete(result);
            } else {
                question.answer().completeExceptionally(failure);
            }
        });
    }

    /** Returns how long the next query may wait. */
    private Duration left() {
        Duration left = Duration.ofNanos(end - System.nanoTime());
        if (left.isNegative() || clientGone.toCompletableFuture().isDone()) {
            return Duration.ZERO;
        }
        return left.compareTo(LONGEST_QUERY) < 0 ? left : LONGEST_QUERY;
    }
}
