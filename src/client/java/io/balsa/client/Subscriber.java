package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A subscriber, which gets the committed entries from an index on, until {@code cancelled} completes.
 *
 * @param consumer must not block; its stage completes when these entries and all before them are processed. It gets a
 *     delivery without entries when the generation is first known, and when it changes
 * @param ended called when there will be no more entries
 */
@InternalApi
public record Subscriber(
        long from,
        Function<Delivered, CompletionStage<?>> consumer,
        CompletionStage<?> cancelled,
        Consumer<? super Outcome<Void>> ended) {

    /**
     * Returns the outcome that ends a subscription after the generation has changed, because its position may belong to
     * a lost history.
     */
    public static Outcome<Void> otherGeneration(Delivered delivered, long next) {
        return new Outcome.Refused<>(
                Outcome.Refusal.OUT_OF_RANGE,
                "the cluster was restored, recovered or set up anew: its log has generation " + delivered.generation()
                        + ", and may have other entries before index " + next);
    }
}
