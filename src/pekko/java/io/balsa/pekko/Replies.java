package io.balsa.pekko;

import io.balsa.threads.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** Turns the stages of a client into replies. */
final class Replies {
    private Replies() {}

    /** Begins a request, and replies with its result. An exception of the request is an error reply too. */
    static <R> void pipe(Supplier<CompletionStage<R>> request, ActorRef<StatusReply<R>> replyTo) {
        begin(request).whenComplete((value, failure) -> replyTo.tell(status(value, failure)));
    }

    /** Returns the stage of a request, or a failed one when the request throws an exception. */
    static <R> CompletionStage<R> begin(Supplier<CompletionStage<R>> request) {
        try {
            return request.get();
        } catch (RuntimeException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    /** @param failure null for a success */
    static <R> StatusReply<R> status(R value, Throwable failure) {
        return failure == null ? StatusReply.success(value) : StatusReply.error(Waits.causeOf(failure));
    }
}
