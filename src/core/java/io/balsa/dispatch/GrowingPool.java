package io.balsa.dispatch;

import io.balsa.InternalApi;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A pool for many actors that seldom block. It has few threads, so that a burst of tasks leaves the processor to the
 * other pools too. While no waiting task can begin it adds threads, so an actor that blocks delays the others only for
 * a moment. An actor that {@linkplain #beforeBlocking announces} it delays no other.
 */
@InternalApi
public final class GrowingPool extends SharingPool {

    /** The pool of the current thread, until its task announces that it blocks. */
    private static final ThreadLocal<GrowingPool> UNANNOUNCED = new ThreadLocal<>();

    private final AtomicBoolean watched = new AtomicBoolean();
    private final AtomicLong begun = new AtomicLong();
    private final long checkNanos;

    private final boolean replacesBlocked;

    /** The threads beyond the usual ones, and those that wait for a disk. The monitor guards both. */
    private int added;

    private int blocked;

    GrowingPool(int threads, Sharing sharing, ThreadFactory factory, Borrower.Limits limits) {
        super(threads, sharing, factory, limits);
        this.checkNanos = 2 * limits.checkNanos();
        this.replacesBlocked = sharing == Sharing.KEEPS_TASKS;
    }

    /** Lets another thread of the pool take the place of this one, which is about to wait for a disk. */
    public static void beforeBlocking() {
        GrowingPool pool = UNANNOUNCED.get();
        if (pool != null) {
            UNANNOUNCED.set(null);
            pool.replaceThread();
        }
    }

    private synchronized void replaceThread() {
        if (++blocked > added) {
            added++;
            grow();
            watch();
        }
    }

    @Override
    void enqueue(Runnable task) {
        super.enqueue(task);
        watchIfFull();
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        begun.incrementAndGet();
        if (replacesBlocked) {
            UNANNOUNCED.set(this);
        }
        super.beforeExecute(thread, task);
    }

    @Override
    protected void afterExecute(Runnable task, Throwable failure) {
        try {
            super.afterExecute(task, failure);
        } finally {
            if (replacesBlocked && UNANNOUNCED.get() == null) {
                unblock();
            }
        }
    }

    private synchronized void unblock() {
        blocked--;
    }

    private void watchIfFull() {
        if (!getQueue().isEmpty()) {
            watch();
        }
    }

    private void watch() {
        if (watched.compareAndSet(false, true)) {
            checkLater();
        }
    }

    private void checkLater() {
        long before = begun.get();
        Future<?> _ = Borrower.TIMER.schedule(() -> check(before), checkNanos, TimeUnit.NANOSECONDS);
    }

    private synchronized void check(long begunBefore) {
        if (!getQueue().isEmpty() && begun.get() == begunBefore) {
            added++;
            grow();
        } else if (added > blocked && getActiveCount() < getCorePoolSize() - 1) {
            added--;
            shrink();
        }
        if (added > 0 && !isShutdown()) {
            checkLater();
        } else {
            watched.set(false);
            watchIfFull();
        }
    }
}
