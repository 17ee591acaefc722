package io.balsa.coordination;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A call on a thread of its own, which the test may interrupt. */
record OtherThread<T>(Thread thread, CompletableFuture<T> result) {
    static <T> OtherThread<T> calls(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                result.complete(call.call());
            } catch (Exception failure) {
                result.completeExceptionally(failure);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return new OtherThread<>(thread, result);
    }
}
