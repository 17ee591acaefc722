package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Creates Balsa's threads outside actor systems, and ends those of the pools that the whole process shares. */
@InternalApi
public final class OwnThreads {
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final Duration LONGEST_WAIT = Duration.ofMillis(100);
    private static final long POLL_NANOS = 1_000_000;
    private static final List<ThreadPoolExecutor> POOLS = new CopyOnWriteArrayList<>();

    /** Runs code of the program, which may block. Each task has a thread, so none waits for another. */
    public static final Executor CALLBACKS = endingWhenIdle(new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), named("balsa-callback")));

    /** Calls the listeners of watches. Its threads are limited, because one change can wake thousands of watches. */
    static final Executor WATCHES = limited("balsa-watch", 32);

    private OwnThreads() {}

    /** Returns a factory of daemon threads, which inherit neither the class loader nor the values of their creator. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            ClassLoader own = OwnThreads.class.getClassLoader(); // null on the boot class path
            thread.setContextClassLoader(own == null ? ClassLoader.getSystemClassLoader() : own);
            return thread;
        };
    }

    /** Returns a pool that runs at most so many tasks at a time. */
    public static Executor limited(String name, int threads) {
        return endingWhenIdle(new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(name)));
    }

    /** Runs code of the program with the context class loader that it expects. */
    public static void withLoader(ClassLoader loader, Runnable task) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            task.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Lets the threads of a pool end after ten seconds without a task, and in {@link #endIdle}. */
    public static <P extends ThreadPoolExecutor> P endingWhenIdle(P pool) {
        pool.setKeepAliveTime(IDLE.toNanos(), TimeUnit.NANOSECONDS);
        pool.allowCoreThreadTimeOut(true);
        POOLS.add(pool);
        return pool;
    }

    /**
     * Ends the threads that have no task, so that none is left after the last {@code close}. Waits for the lines of a
     * log that works, and then for at most a tenth of a second. The next task starts a thread again.
     */
    public static void endIdle() {
        LogQueue.shared().flush();
        endIdleUntil(System.nanoTime() + LONGEST_WAIT.toNanos());
    }

    private static synchronized void endIdleUntil(long end) {
        POOLS.forEach(pool -> pool.setKeepAliveTime(POLL_NANOS, TimeUnit.NANOSECONDS));
        while (POOLS.stream().anyMatch(OwnThreads::hasIdleThreads) && end - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        POOLS.forEach(pool -> pool.setKeepAliveTime(IDLE.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** A thread that is about to return from its last task counts too, and a timer whose last tasks are due soon. */
    private static boolean hasIdleThreads(ThreadPoolExecutor pool) {
        return pool.getPoolSize() > 0 && pool.getQueue().stream().allMatch(OwnThreads::isDueSoon);
    }

    private static boolean isDueSoon(Runnable task) {
        return task instanceof Delayed timer && timer.getDelay(TimeUnit.NANOSECONDS) < LONGEST_WAIT.toNanos();
    }
}
