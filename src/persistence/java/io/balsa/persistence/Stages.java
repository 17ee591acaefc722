package io.balsa.persistence;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Hands results to Pekko with the true cause of a failure, which it shows and matches on. */
final class Stages {
    private Stages() {}

    static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static <T> CompletionStage<T> unwrapped(CompletionStage<T> stage) {
        CompletableFuture<T> result = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(causeOf(failure));
            }
        });
        return result;
    }

    /** Blocks, which only a thread of {@link Payloads#apart} may do. */
    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    static <T> Future<T> future(CompletionStage<T> stage) {
        return FutureConverters.asScala(unwrapped(stage));
    }
}
