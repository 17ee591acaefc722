package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The timer of everything outside actors. The JDK's timer behind {@code orTimeout} and {@code delayedExecutor} is one
 * thread for the whole JVM, and any callback of the program can block it.
 *
 * <p>This thread renews sessions and notices their loss. So its actions never block and never call code of the program,
 * and a stage that it completes must not be given to a program.
 */
@InternalApi
public final class TimerThread {
    private static final Log LOG = new Log(TimerThread.class);
    private static final ScheduledThreadPoolExecutor TIMER = create();

    /** Completes when the action that runs, or has run last, has returned. */
    private static volatile CompletableFuture<Void> returned = CompletableFuture.completedFuture(null);

    private TimerThread() {}

    private static ScheduledThreadPoolExecutor create() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, OwnThreads.named("balsa-timer"));
        timer.setRemoveOnCancelPolicy(true);
        return OwnThreads.endingWhenIdle(timer);
    }

    /** Runs an action after a time. Cancel it when it is no longer needed, because it keeps the thread alive. */
    public static Future<?> after(Duration time, Runnable action) {
        return TIMER.schedule(() -> runLogged(action), TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
    }

    /** Returns a future that completes after a time, unless the caller completes or cancels it before. */
    public static CompletableFuture<Void> pause(Duration time) {
        return completeAfter(new CompletableFuture<>(), null, time);
    }

    /** Completes a future with a value after a time, unless it completes before. Returns that future. */
    public static <T> CompletableFuture<T> completeAfter(CompletableFuture<T> future, T value, Duration time) {
        unlessDone(future, time, () -> future.complete(value));
        return future;
    }

    /** Runs an action after a time, unless a future completes before. */
    public static void unlessDone(CompletableFuture<?> future, Duration time, Runnable action) {
        Future<?> timer = after(time, action);
        Future<?> _ = future.whenComplete((value, failure) -> timer.cancel(false));
    }

    /** Waits until the action that runs now has returned. */
    static void awaitAction(Duration limit) {
        Waits.uninterruptibly(returned, limit);
    }

    private static void runLogged(Runnable action) {
        returned = new CompletableFuture<>();
        try {
            action.run();
        } catch (RuntimeException | Error failure) {
            LOG.error("the action of a timer has failed", failure);
        } finally {
            returned.complete(null);
        }
    }
}
