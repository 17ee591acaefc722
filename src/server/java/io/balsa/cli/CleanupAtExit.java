package io.balsa.cli;

import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/** Lets a verb clean up when a signal ends this process, for example end its program and release its lock. */
final class CleanupAtExit {
    /** Longer than a verb needs for it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private CleanupAtExit() {}

    /**
     * Runs the body. When a signal ends this process meanwhile, the thread is interrupted, and the process ends only
     * after the body.
     */
    static void run(Runnable body) {
        Thread verb = Thread.currentThread();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread hook = new Thread(
                () -> {
                    verb.interrupt();
                    await(done);
                },
                "cleanup");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            body.run();
        } finally {
            done.complete(null);
            remove(hook);
        }
    }

    /**
     * Runs the last step of the body. An interrupt does not end this step early, as it would end a wait of this thread.
     */
    static void finish(Runnable step) {
        Verb.onOwnThread("cleanup-step", Executors.callable(step)).join();
    }

    /** Removes the hook. If it runs already, waits until the signal has ended the process, with its own exit code. */
    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            await(new CompletableFuture<>());
        }
    }

    private static void await(CompletableFuture<Void> stage) {
        TimerThread.completeAfter(stage, null, TIMEOUT).join();
    }
}
