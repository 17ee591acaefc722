package io.balsa.pekko;

import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Waits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private final Timers timers;
    private final Deque<Supplier<CompletionStage<?>>> waiting = new ArrayDeque<>();
    private boolean running;

    /**
     * The answer to one call. The result and the timeout compete for it. Callbacks of the caller may block, so its
     * stage completes on a thread of its own, not on those that renew the session and notice its loss.
     */
    final class Answer {
        private final CompletableFuture<Boolean> future = new CompletableFuture<>();
        private final CompletableFuture<Void> given = new CompletableFuture<>();
        private final String verb;
        private volatile Throwable problem = new UnavailableException("no majority of raft.peers has answered");

        private Answer(String verb) {
            this.verb = verb;
        }

        boolean isGiven() {
            return given.isDone();
        }

        /** Returns whether the answer is given, but the caller's stage has not completed yet. */
        boolean isOnItsWay() {
            return isGiven() && !future.isDone();
        }

        /** Returns false when it is too late. Otherwise the caller must call {@link #giveReserved}. */
        boolean reserve() {
            return given.complete(null);
        }

        void giveReserved(boolean result) {
            timers.environment().callbacks().execute(() -> future.complete(result));
        }

        CompletionStage<Void> give(boolean result) {
            if (reserve()) {
                giveReserved(result);
            }
            return given;
        }

        /** Keeps a failure as the cause of the timeout, and returns it without its wrapper. */
        Throwable noteProblem(Throwable failure) {
            Throwable cause = Waits.causeOf(failure);
            problem = cause;
            return cause;
        }

        private void fail(Throwable failure) {
            Throwable cause = noteProblem(failure);
            if (reserve()) {
                failReserved(new LeaseException(describe("")).initCause(cause));
            }
        }

        private void timeOut() {
            if (reserve()) {
                String limit = " within "
                        + settings.timeoutSettings().operationTimeout().toCoarsest();
                failReserved(new LeaseTimeoutException(describe(limit)).initCause(problem));
            }
        }

        private void failReserved(Throwable failure) {
            timers.environment().callbacks().execute(() -> future.completeExceptionally(failure));
        }

        private String describe(String when) {
            return "the lease " + settings.leaseName() + " could not be " + verb + when + ": " + problem.getMessage();
        }
    }

    LeaseOperations(LeaseSettings settings, Timers timers) {
        this.settings = settings;
        this.timers = timers;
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
        if (!wasRunning) {
            runWaiting();
        }
        if (!answer.isGiven()) {
            limit(answer, timers.pause(settings.timeoutSettings().getOperationTimeout()));
        }
        return answer.future;
    }

    private static void limit(Answer answer, CompletableFuture<Void> timeout) {
        Future<?> unused = answer.given.thenRun(() -> timeout.complete(null));
        unused = timeout.whenComplete((over, closed) -> {
            if (closed == null) {
                answer.timeOut();
            } else {
                answer.fail(closed);
            }
        });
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
