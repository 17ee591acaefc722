package io.balsa.client;

import io.balsa.Applied;
import io.balsa.InternalApi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Decides where the stages of a {@link Connection} complete, and so where their callbacks run. A program's code may
 * block, so it gets a {@link CallbackThread}. Balsa's own code never does, and runs on the client's thread.
 */
@InternalApi
public sealed interface Callbacks extends Executor permits CallbackThread, DirectCallbacks {
    /**
     * Begins a request that completes on the client's thread, and returns a stage of it that completes here. Refuses
     * the request while too many answers wait for their callbacks.
     */
    <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> request);

    /** Does {@link #begin} for a command, with one future instead of two. */
    CompletionStage<Applied> submit(RequestQueue queue, byte[] command);

    /** Returns a stage that completes like this one, but here. One that has already failed is returned as it is. */
    <T> CompletionStage<T> completing(CompletionStage<T> stage);

    /** Returns a stage that the caller completes here. */
    <T> CompletableFuture<T> newStage();

    /** Runs code that may block for long on a thread of its own. {@link #await} waits for it too. */
    void executeAlone(Runnable task);

    /** Returns whether the calling thread runs a callback of a program. */
    boolean isCurrentThread();

    /** Waits until the callbacks of all answers so far have returned. A callback does not wait for itself. */
    void await(Duration limit);
}
