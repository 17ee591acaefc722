package io.balsa.pekko;

import io.balsa.client.UnavailableException;
import io.balsa.coordination.AsyncLocks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;

/**
 * Runs the operations of one lease one after the other, and answers each within {@code lease-operation-timeout}. An
 * operation may go on after its timeout. The next one waits for its end, so an owner never conflicts with its own
 * earlier attempt, and a release never overtakes an acquisition.
 */
final class LeaseOperations {
    /** Further calls fail at once. Pekko itself has one or two under way for a lease. */
    private static final int MOST_WAITING = 1000;

    private final LeaseSettings settings;
    private final Deque<Supplier<CompletionStage<?>>> waiting = new ArrayDeque<>();
    private boolean running;

    /** The answer to one call. The result and the timeout compete for it. */
    final class Answer {
        private final CompletableFuture<Boolean> future = new CompletableFuture<>();
        private final AtomicBoolean given = new AtomicBoolean();
        private final String verb;
        private volatile Throwable problem = new UnavailableException("no majority of raft.peers has answered");

        private Answer(String verb) {
            this.verb = verb;
        }

        boolean isGiven() {
            return given.get();
        }

        /** Returns false when it is too late. Otherwise the caller must call {@link #giveReserved}. */
        boolean reserve() {
            return given.compareAndSet(false, true);
        }

        void giveReserved(boolean result) {
            future.complete(result);
        }

        boolean give(boolean result) {
            return reserve() && future.complete(result);
        }

        /** Keeps a failure as the cause of the timeout, and returns it without its wrapper. */
        Throwable noteProblem(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            problem = cause;
            return cause;
        }

        private void fail(Throwable failure) {
            Throwable cause = noteProblem(failure);
            if (reserve()) {
                future.completeExceptionally(new LeaseException(describe("")).initCause(cause));
            }
        }

        private void timeOut() {
            if (reserve()) {
                future.completeExceptionally(new LeaseTimeoutException(describe(" within "
                                + settings.timeoutSettings().operationTimeout().toCoarsest()))
                        .initCause(problem));
            }
        }

        private String describe(String when) {
            return "the lease " + settings.leaseName() + " could not be " + verb + when + ": " + problem.getMessage();
        }
    }

    LeaseOperations(LeaseSettings settings) {
        this.settings = settings;
    }

    /** Completes after a time, without a thread of the application, which may be busy or have ended. */
    static CompletionStage<Done> after(Duration time) {
        return new CompletableFuture<Done>().completeOnTimeout(Done.done(), time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * @param verb what the operation does to the lease, for messages
     * @param operation gives the answer, and returns a stage that completes when it has nothing more under way
     */
    CompletionStage<Boolean> add(String verb, Function<Answer, CompletionStage<?>> operation) {
        Answer answer = new Answer(verb);
        boolean wasRunning;
        synchronized (this) {
            if (waiting.size() >= MOST_WAITING) {
                answer.fail(new UnavailableException(MOST_WAITING + " calls wait already: wait for their answers"));
                return answer.future;
            }
            waiting.add(() -> operation.apply(answer).exceptionally(failure -> {
                answer.fail(failure);
                return null;
            }));
            wasRunning = running;
            running = true;
        }
        after(settings.timeoutSettings().getOperationTimeout()).thenRun(answer::timeOut);
        if (!wasRunning) {
            runWaiting();
        }
        return forCaller(answer.future);
    }

    /**
     * Callbacks of the caller may block. They must not run on the threads that renew the session and notice its loss.
     */
    private static CompletionStage<Boolean> forCaller(CompletionStage<Boolean> answer) {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        answer.handleAsync(
                (result, failure) -> failure == null ? own.complete(result) : own.completeExceptionally(failure),
                AsyncLocks.CALLBACKS);
        return own;
    }

    private void runWaiting() {
        for (Supplier<CompletionStage<?>> next = takeNext(); next != null; next = takeNext()) {
            CompletionStage<?> ended = next.get();
            if (!ended.toCompletableFuture().isDone()) {
                ended.thenRun(this::runWaiting);
                return;
            }
        }
    }

    private synchronized Supplier<CompletionStage<?>> takeNext() {
        running = !waiting.isEmpty();
        return waiting.poll();
    }
}
