package io.balsa.threads;

import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A pool for many actors that seldom block. It has few threads, so that a burst of tasks leaves the processor to the
 * other pools too. While no waiting task can begin it adds threads, so an actor that blocks delays the others only for
 * a moment.
 */
final class GrowingPool extends SharingPool {

    private final AtomicBoolean watched = new AtomicBoolean();
    private final AtomicLong begun = new AtomicLong();
    private final long checkNanos;

    /** Only the timer uses it. */
    private int added;

    GrowingPool(int threads, Sharing sharing, ThreadFactory factory, Borrower.Limits limits) {
        super(threads, sharing, factory, limits);
        this.checkNanos = 2 * limits.checkNanos();
    }

    @Override
    void enqueue(Runnable task) {
        super.enqueue(task);
        watchIfFull();
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        begun.incrementAndGet();
        super.beforeExecute(thread, task);
    }

    private void watchIfFull() {
        if (!getQueue().isEmpty() && watched.compareAndSet(false, true)) {
            checkLater();
        }
    }

    private void checkLater() {
        long before = begun.get();
        Future<?> unused = Borrower.TIMER.schedule(() -> check(before), checkNanos, TimeUnit.NANOSECONDS);
    }

    private void check(long begunBefore) {
        if (!getQueue().isEmpty() && begun.get() == begunBefore) {
            added++;
            grow();
        } else if (added > 0 && getActiveCount() < getCorePoolSize() - 1) {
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
