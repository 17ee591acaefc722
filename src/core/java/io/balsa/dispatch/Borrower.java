package io.balsa.dispatch;

import io.balsa.threads.OwnThreads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The tasks that one thread will run when its own task has ended. A timer watches it while it has any. The timer gives
 * waiting tasks back to their pools, and replaces the thread in its pool while a borrowed task keeps it.
 */
final class Borrower {
    static final ScheduledExecutorService TIMER =
            OwnThreads.endingWhenIdle(new ScheduledThreadPoolExecutor(1, OwnThreads.named("balsa-thread-watch")));

    /** The timer goes on watching a thread that borrows so many tasks between checks, to save waking the timer. */
    private static final int BUSY = 32;

    private final SharingPool own;
    private final Limits limits;
    private final Deque<Loan> loans = new ArrayDeque<>();
    private boolean watched;
    private int loansSinceCheck;
    private long waitingSince;
    private boolean running;
    private long runningSince;
    private boolean replaced;

    /** Only the borrowing thread uses these two. */
    private boolean mayBorrow;

    private boolean sendsBriefWork;

    /**
     * @param turnNanos after this time with borrowed tasks, the thread begins no further one; a check gives back tasks
     *     that have waited as long
     * @param checkNanos the time between two checks; a check replaces a thread that has run borrowed tasks as long
     */
    record Limits(long turnNanos, long checkNanos) {
        static final Limits USUAL = new Limits(1_000_000, 10_000_000);
    }

    private record Loan(Runnable task, SharingPool lender) {
        void giveBack() {
            try {
                lender.enqueue(task);
            } catch (RejectedExecutionException shutDown) {
                new Thread(task, "balsa-last-task").start(); // it was accepted before
            }
        }
    }

    Borrower(SharingPool own, Limits limits) {
        this.own = own;
        this.limits = limits;
    }

    boolean isReplaceable() {
        return own.mayGrow();
    }

    boolean belongsTo(SharingPool pool) {
        return own.equals(pool);
    }

    boolean mayBorrow() {
        return mayBorrow;
    }

    void mayBorrow(boolean allowed) {
        mayBorrow = allowed;
    }

    boolean sendsBriefWork() {
        return sendsBriefWork;
    }

    void sendsBriefWork(boolean now) {
        sendsBriefWork = now;
    }

    synchronized void borrow(Runnable task, SharingPool lender) {
        if (loans.isEmpty()) {
            waitingSince = System.nanoTime();
        }
        loans.add(new Loan(task, lender));
        loansSinceCheck++;
        watch();
    }

    void runBorrowed() {
        try {
            for (Loan loan = next(); loan != null; loan = next()) {
                Thread.interrupted(); // an interrupt that an earlier task has left would close a channel of this task
                loan.task().run();
            }
        } finally {
            endTurn();
        }
    }

    private synchronized Loan next() {
        if (loans.isEmpty()) {
            return null;
        }
        long now = System.nanoTime();
        runningSince = running ? runningSince : now;
        running = true;
        return now - runningSince <= limits.turnNanos() ? loans.poll() : null;
    }

    private synchronized void endTurn() {
        running = false;
        giveAllBack();
        if (replaced) {
            replaced = false;
            own.shrink();
        }
    }

    private void watch() {
        if (!watched) {
            watched = true;
            // All threads are checked at the same moments, so that the timer wakes once for them.
            long delay = limits.checkNanos() - Math.floorMod(System.nanoTime(), limits.checkNanos());
            Future<?> _ = TIMER.schedule(this::check, delay, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void check() {
        long now = System.nanoTime();
        watched = false;
        if (now - waitingSince >= limits.turnNanos()) {
            giveAllBack();
        }
        if (running && !replaced && isReplaceable() && now - runningSince >= limits.checkNanos()) {
            replaced = true;
            own.grow();
        }
        if (!loans.isEmpty() || (running && !replaced) || loansSinceCheck >= BUSY) {
            watch();
        }
        loansSinceCheck = 0;
    }

    private void giveAllBack() {
        for (Loan loan = loans.poll(); loan != null; loan = loans.poll()) {
            loan.giveBack();
        }
    }
}
