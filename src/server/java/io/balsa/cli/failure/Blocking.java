package io.balsa.cli.failure;

import io.balsa.InternalApi;
import io.balsa.show.Output;
import io.balsa.threads.OwnThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Lets a verb wait so that the user can interrupt it, and turns what goes wrong into a {@link Failure}. */
@InternalApi
public final class Blocking {
    private Blocking() {}

    /** Thrown when the user interrupts a verb at a prompt. */
    public static final class Interrupted extends RuntimeException {
        public Interrupted() {
            super(null, null, false, false);
        }
    }

    /**
     * Waits for an answer.
     *
     * @throws Interrupted when this thread is interrupted, even if the answer is there already, so that a verb with
     *     many requests ends at the next one
     * @throws Failure when the stage has failed
     */
    public static <T> T await(CompletionStage<T> stage) {
        if (Thread.interrupted()) {
            throw new Interrupted();
        }
        try {
            return stage.toCompletableFuture().get();
        } catch (InterruptedException interrupted) {
            throw new Interrupted();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Output.ReaderGone gone) {
                throw gone;
            }
            throw Failure.of(failed.getCause());
        }
    }

    /** Runs a task that blocks on a new thread. */
    public static <T> CompletableFuture<T> onOwnThread(String name, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable run = () -> {
            try {
                result.complete(task.call());
            } catch (Exception | Error failure) {
                result.completeExceptionally(failure);
            }
        };
        OwnThreads.named(name).newThread(run).start();
        return result;
    }
}
