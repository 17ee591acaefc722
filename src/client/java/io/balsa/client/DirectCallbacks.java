package io.balsa.client;

import io.balsa.Applied;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs the callbacks of Balsa's own code on the thread that has the answer. */
record DirectCallbacks(ClientEnvironment environment) implements Callbacks {
    @Override
    public <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> request) {
        return request.get();
    }

    @Override
    public CompletionStage<Applied> submit(RequestQueue queue, byte[] command) {
        return queue.submit(command);
    }

    @Override
    public <T> CompletionStage<T> completing(CompletionStage<T> stage) {
        return stage;
    }

    @Override
    public <T> CompletableFuture<T> newStage() {
        return new CompletableFuture<>();
    }

    @Override
    public void execute(Runnable action) {
        action.run();
    }

    @Override
    public void executeAlone(Runnable task) {
        environment.callbacks().execute(task);
    }

    @Override
    public boolean isCurrentThread() {
        return false;
    }

    @Override
    public void await(Duration limit) {}
}
