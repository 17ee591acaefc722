package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A future that is completed by an {@link Outcome}. Failures become the exceptions of this package. */
class OutcomeFuture<T> extends CompletableFuture<T> implements Consumer<Outcome<T>> {
    @Override
    public void accept(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Done<T> done) {
            complete(done.value());
        } else {
            completeExceptionally(failure(outcome));
        }
    }

    /** Completes this future as another stage has completed. */
    boolean settle(T value, Throwable failure) {
        return failure == null ? complete(value) : completeExceptionally(failure);
    }

    static RuntimeException failure(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Refused<?> refused) {
            return new RefusedException(refused.refusal(), refused.reason());
        }
        return outcome instanceof Outcome.Unavailable<?> unavailable
                ? new UnavailableException(unavailable.reason())
                : unknown((Outcome.Unknown<?>) outcome);
    }

    private static OutcomeUnknownException unknown(Outcome.Unknown<?> outcome) {
        return outcome.appliedAt().isPresent()
                ? new AnswerTooLargeException(outcome.appliedAt().getAsLong(), outcome.reason())
                : new OutcomeUnknownException(outcome.reason());
    }
}
