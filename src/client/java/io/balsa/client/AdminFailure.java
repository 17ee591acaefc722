package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.threads.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Why the {@link Administration} has not done what it was asked. Each front end only translates the kind. */
@InternalApi
public final class AdminFailure extends RuntimeException {
    private final Kind kind;
    private final String nextStep;

    /** Only after {@link #UNKNOWN} may anything have changed. */
    public enum Kind {
        UNAVAILABLE,
        /** Another change is under way, perhaps from an earlier attempt of this request. */
        BUSY,
        UNKNOWN,
        REFUSED,
        /** Refused until a node is up or has caught up, so a program may repeat the request. */
        REFUSED_FOR_NOW,

        NO_SUCH_MEMBER
    }

    /** @param nextStep empty for the usual one of this kind */
    AdminFailure(Kind kind, String problem, String nextStep) {
        super(problem, null, false, false);
        this.kind = kind;
        this.nextStep = nextStep;
    }

    static AdminFailure unavailable(String problem) {
        return new AdminFailure(Kind.UNAVAILABLE, problem, "");
    }

    /** Returns the failure of a request to a shard, with that shard's name. */
    static RuntimeException in(String group, Throwable cause) {
        String problem = group + ": " + cause.getMessage();
        if (cause instanceof AdminFailure own) {
            return new AdminFailure(own.kind, problem, own.nextStep);
        } else if (cause instanceof RefusedException refused) {
            return new RefusedException(refused.refusal(), problem);
        } else if (cause instanceof UnavailableException) {
            return new AdminFailure(Kind.UNAVAILABLE, problem, "client.sh shard list shows its nodes and its leader");
        }
        return cause instanceof OutcomeUnknownException
                ? new OutcomeUnknownException(problem)
                : new IllegalStateException(problem, cause);
    }

    /** Whether a request has got no answer, or none that is final. */
    static boolean isSilence(Throwable cause) {
        return cause instanceof UnavailableException
                || cause instanceof OutcomeUnknownException
                || (cause instanceof AdminFailure own && own.kind == Kind.UNAVAILABLE);
    }

    /** Fails with this if a change that was sent gets no answer, because the node may have received it. */
    <T> CompletionStage<T> unlessAnswered(CompletionStage<T> sent) {
        return sent.exceptionallyCompose(
                failure -> CompletableFuture.failedFuture(isSilence(Waits.causeOf(failure)) ? this : failure));
    }

    /** Fails with this if a step after a change fails, because no failure may then say that nothing was done. */
    <T> CompletionStage<T> unlessDone(CompletionStage<T> step) {
        return step.exceptionallyCompose(failure -> CompletableFuture.failedFuture(this));
    }

    public Kind kind() {
        return kind;
    }

    public String nextStep() {
        return nextStep;
    }

    /** Returns the problem and the next step in one line. */
    public String describe() {
        return nextStep.isEmpty() ? getMessage() : getMessage() + "; " + nextStep;
    }

    RuntimeException forProgram() {
        return switch (kind) {
            case UNAVAILABLE, BUSY, REFUSED_FOR_NOW -> new UnavailableException(describe());
            case UNKNOWN -> new OutcomeUnknownException(describe());
            case REFUSED, NO_SUCH_MEMBER -> new RefusedException(Outcome.Refusal.UNSUPPORTED, describe());
        };
    }
}
