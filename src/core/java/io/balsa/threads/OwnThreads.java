package io.balsa.threads;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.annotation.InternalApi;

/** Creates Balsa's threads outside actor systems, and ends those of the pools that the whole process shares. */
@InternalApi
public final class OwnThreads {
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final Duration LONGEST_WAIT = Duration.ofMillis(100);
    private static final long POLL_NANOS = 1_000_000;
    private static final List<ThreadPoolExecutor> POOLS = new CopyOnWriteArrayList<>();

    private OwnThreads() {}

    /** Returns a factory of daemon threads, which inherit neither the class loader nor the values of their creator. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setDaemon(true);
            thread.setContextClassLoader(OwnThreads.class.getClassLoader());
            return thread;
        };
    }

    /** Lets the threads of a pool end after ten seconds without a task, and in {@link #endIdle}. */
    static <P extends ThreadPoolExecutor> P endingWhenIdle(P pool) {
        pool.setKeepAliveTime(IDLE.toNanos(), TimeUnit.NANOSECONDS);
        pool.allowCoreThreadTimeOut(true);
        POOLS.add(pool);
        return pool;
    }

    /**
     * Ends the threads that have no task, so that none is left after the last {@code close}. Waits for at most a tenth
     * of a second for each pool. The next task starts a thread again.
     */
    public static synchronized void endIdle() {
        for (ThreadPoolExecutor pool : POOLS) {
            pool.setKeepAliveTime(POLL_NANOS, TimeUnit.NANOSECONDS);
            long end = System.nanoTime() + LONGEST_WAIT.toNanos();
            while (hasIdleThreads(pool) && end - System.nanoTime() > 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            pool.setKeepAliveTime(IDLE.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private static boolean hasIdleThreads(ThreadPoolExecutor pool) {
        return pool.getQueue().isEmpty() && pool.getPoolSize() > pool.getActiveCount();
    }
}
