package io.balsa.cli.program;

import static io.balsa.cli.failure.Blocking.await;
import static io.balsa.cli.failure.Blocking.onOwnThread;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import org.jline.utils.Signals;

/** Lets a verb clean up when a signal ends this process, for example end its program and release its lock. */
@InternalApi
public final class CleanupAtExit {
    /** Longer than a verb needs for it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Signals within this time count as one: {@code timeout} and {@code sudo} may deliver the same one twice. */
    private static final Duration SAME_SIGNAL = Duration.ofMillis(200);

    private CleanupAtExit() {}

    /**
     * Runs the body. When a signal ends this process meanwhile, the thread is interrupted, and the process ends only
     * after the body.
     */
    public static void run(Runnable body) {
        runWithHook(body, (verb, done) -> await(done, TIMEOUT));
    }

    /**
     * Does {@link #run(Runnable)} for a body that runs a program. The time that the program needs to stop does not
     * count, and a further signal interrupts the thread again.
     */
    public static void run(GuardedProgram program, Runnable body) {
        runWithHook(body, (verb, done) -> {
            await(done, SAME_SIGNAL);
            if (!done.isDone()) {
                List.of("TERM", "INT").forEach(signal -> Signals.register(signal, () -> hurry(program, verb)));
            }
            boolean wasRunning;
            do {
                wasRunning = program.isRunning();
                await(done, TIMEOUT);
            } while (wasRunning && !done.isDone());
            program.forcedEnd().ifPresent(code -> Runtime.getRuntime().halt(code.code()));
        });
    }

    /** Once the program has ended, an interrupt would only disturb the release of the lock. */
    private static void hurry(GuardedProgram program, Thread verb) {
        if (program.isRunning()) {
            verb.interrupt();
        }
    }

    /** @param waiting gets the interrupted thread and the end of the body; the process ends when it returns */
    private static void runWithHook(Runnable body, BiConsumer<Thread, CompletableFuture<Void>> waiting) {
        Thread verb = Thread.currentThread();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread hook = new Thread(
                () -> {
                    verb.interrupt();
                    waiting.accept(verb, done);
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
    public static void finish(Runnable step) {
        onOwnThread("cleanup-step", Executors.callable(step)).join();
    }

    /** Removes the hook. If it runs already, waits until the signal has ended the process, with its own exit code. */
    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            await(new CompletableFuture<>(), TIMEOUT);
        }
    }

    private static void await(CompletableFuture<Void> stage, Duration limit) {
        TimerThread.completeAfter(stage.copy(), null, limit).join();
    }
}
