package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request of the program that has not begun. The methods whose names end in {@code Async} {@link #start} it, and the
 * blocking ones {@link #await} it. It ends by itself within a limited time.
 */
final class Operation<T> {
    private static final Log LOG = new Log(Coordination.class);

    private final Connection connection;
    private final boolean revocable;
    private final Supplier<Begun<T>> begin;

    /**
     * An operation under way.
     *
     * @param result completes on one of Balsa's own threads
     * @param revoke takes back what it has done and will do, when the program no longer waits for it
     */
    record Begun<T>(CompletionStage<T> result, Runnable revoke) {}

    private Operation(Connection connection, boolean revocable, Supplier<Begun<T>> begin) {
        this.connection = connection;
        this.revocable = revocable;
        this.begin = begin;
    }

    /** Returns an operation that leaves no effect behind if the program stops waiting for it. */
    static <T> Operation<T> revocable(Connection connection, Supplier<Begun<T>> begin) {
        return new Operation<>(connection, true, begin);
    }

    /** Returns an operation that may take effect as soon as it has begun. */
    static <T> Operation<T> write(Connection connection, Supplier<CompletionStage<T>> begin) {
        return new Operation<>(connection, false, () -> new Begun<>(begin.get(), () -> {}));
    }

    /**
     * Returns an operation that may take effect as soon as it has begun, and is taken back as far as possible if the
     * program stops waiting for it.
     */
    static <T> Operation<T> revocableWrite(Connection connection, Supplier<Begun<T>> begin) {
        return new Operation<>(connection, false, begin);
    }

    <R> Operation<R> map(Function<? super T, ? extends R> function) {
        return new Operation<>(connection, revocable, () -> {
            Begun<T> begun = begin.get();
            return new Begun<>(begun.result().thenApply(function), begun.revoke());
        });
    }

    /** Begins it, and returns a stage for the program. Revokes it when the program cancels or completes that stage. */
    CompletionStage<T> start() {
        CompletableFuture<Begun<T>> begun = new CompletableFuture<>();
        CompletionStage<T> stage = connection.callbacks().begin(() -> {
            begun.complete(begin.get());
            return begun.join().result();
        });
        Future<?> _ = begun.thenAccept(own -> stage.whenComplete((value, failure) -> {
            if (failure != null || !isResult(own.result().toCompletableFuture(), value)) {
                own.revoke().run();
            }
        }));
        return stage;
    }

    private static <T> boolean isResult(CompletableFuture<T> result, T value) {
        return result.isDone() && !result.isCompletedExceptionally() && result.join() == value;
    }

    /** Begins it and waits for its result. An interrupt ends the wait, and the thread keeps it. */
    T await() {
        refuseCallback();
        if (Thread.currentThread().isInterrupted()) {
            throw new UnavailableException("the thread is interrupted, so the request was not sent");
        }
        try {
            return awaitInterruptibly();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw revocable
                    ? new UnavailableException("the thread was interrupted while it waited")
                    : new OutcomeUnknownException("the thread was interrupted while it waited for the answer; the"
                            + " request may be carried out all the same");
        }
    }

    T awaitInterruptibly() throws InterruptedException {
        refuseCallback();
        Begun<T> begun = begin.get();
        try {
            return begun.result().toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw forCaller(unchecked(failed.getCause()));
        } catch (InterruptedException interrupted) {
            begun.revoke().run();
            throw interrupted;
        }
    }

    /**
     * Begins the operation and waits for its result, even if the thread is interrupted. The thread keeps the interrupt.
     */
    T awaitUninterruptibly() {
        refuseCallback();
        try {
            return begin.get().result().toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw forCaller(unchecked(failed));
        }
    }

    /**
     * Returns a copy of a client's exception, so that its stack trace shows the program's call. The original was made
     * on one of Balsa's threads, and other callers may have it too. An exception of any other kind is returned as it
     * is.
     */
    private static RuntimeException forCaller(RuntimeException failure) {
        String message = failure.getMessage();
        if (failure instanceof UnavailableException) {
            return new UnavailableException(message);
        }
        if (failure instanceof RefusedException refused) {
            return new RefusedException(refused.refusal(), message);
        }
        if (failure instanceof TakenException) {
            return new TakenException(message);
        }
        if (failure instanceof SessionLostException) {
            return new SessionLostException(message);
        }
        return failure.getClass() == OutcomeUnknownException.class ? new OutcomeUnknownException(message) : failure;
    }

    /**
     * Throws an exception if the caller is a callback, which must not block. Logs the mistake too, because programs
     * rarely look at the stage of a callback that has failed.
     */
    private void refuseCallback() {
        if (connection.callbacks().isCurrentThread()) {
            IllegalStateException mistake = new IllegalStateException("a callback of a stage has called a blocking"
                    + " method of Coordination, which would hold up the answers of its client. Nothing was done. Call"
                    + " the method whose name ends in Async, or run the callback on an executor of your own");
            LOG.error("a call was refused", mistake);
            throw mistake;
        }
    }

    /** Returns whether a stage has failed because the client is refused. Its request was not carried out then. */
    static boolean isClientRefused(Throwable failure) {
        return failure != null
                && unchecked(failure) instanceof RefusedException refused
                && refused.refusal().isOfClient();
    }

    /** Returns whether a stage has failed because its set was removed, so that no attempt can succeed any more. */
    static boolean isFinal(Throwable failure) {
        return unchecked(failure) instanceof RefusedException refused && refused.refusal() == Refusal.SET_REMOVED;
    }

    /** Returns whether a stage has failed because the cluster does not answer. */
    static boolean isOutage(Throwable failure) {
        RuntimeException cause = unchecked(failure);
        return cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
    }

    /** Returns the failure of a stage without its wrapper. */
    static RuntimeException unchecked(Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return cause instanceof RuntimeException own ? own : new IllegalStateException(cause);
    }
}
