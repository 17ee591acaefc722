package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * All that a client takes from its process: the clock, the timer, threads and random numbers. The defaults are those
 * of this JVM. A simulation has its own, and so runs the unchanged client in one thread and in virtual time.
 */
@InternalApi
public interface ClientEnvironment {
    /** Not a method reference, because the tests of thread schedules can replace only calls of the clock. */
    ClientEnvironment REAL = () -> System.nanoTime();

    /** Returns monotonic time in nanoseconds. */
    long nanos();

    /** Runs a task after a delay, unless the returned future is cancelled first. See {@link TimerThread}. */
    default Future<?> after(Duration delay, Runnable task) {
        return TimerThread.after(delay, task);
    }

    /** Blocks until a stage has completed, and returns false if the time was over before. See {@link Waits}. */
    default boolean await(CompletionStage<?> stage, Duration limit) {
        return Waits.uninterruptibly(stage, limit);
    }

    /** Waits until a task of {@link #after} that another thread has begun has returned. */
    default void awaitTimer(Duration limit) {
        TimerThread.awaitAction(limit);
    }

    /** Returns the executor for code of the program, which may block. No task waits for another. */
    default Executor callbacks() {
        return OwnThreads.CALLBACKS;
    }

    /** Returns the executor for the listeners of watches, which runs a limited number of them at a time. */
    default Executor watches() {
        return OwnThreads.WATCHES;
    }

    /** Returns random numbers for the calling thread. They are no secrets. */
    default Random random() {
        return ThreadLocalRandom.current();
    }

    /** Returns the name under which operators see this process as the holder of a lock. */
    default String processName() {
        return ThisProcess.NAME;
    }
}
