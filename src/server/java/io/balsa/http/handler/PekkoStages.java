package io.balsa.http.handler;

import io.balsa.InternalApi;
import java.util.concurrent.CompletionStage;

/** The stages that Pekko returns run every callback on the JDK's common pool, which other code may block. */
@InternalApi
public final class PekkoStages {
    private PekkoStages() {}

    /** Returns a stage whose callbacks run on the thread that completes it. They must not block. */
    public static <T> CompletionStage<T> direct(CompletionStage<T> ofPekko) {
        return ofPekko.whenCompleteAsync((value, failure) -> {}, Runnable::run);
    }
}
