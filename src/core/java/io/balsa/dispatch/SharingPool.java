package io.balsa.dispatch;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A pool whose threads borrow tasks from idle pools, instead of waking them. */
class SharingPool extends ThreadPoolExecutor {
    private static final ThreadLocal<Borrower> BORROWER = new ThreadLocal<>();

    private final Sharing sharing;

    /** Tasks that wait for a thread of this pool, or run on one. */
    private final AtomicInteger unfinished = new AtomicInteger();

    private final Borrower.Limits limits;

    SharingPool(int threads, Sharing sharing, ThreadFactory factory, Borrower.Limits limits) {
        super(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        this.sharing = sharing;
        this.limits = limits;
    }

    @Override
    public void execute(Runnable task) {
        Borrower borrower = sharing == Sharing.KEEPS_TASKS ? null : BORROWER.get();
        if (borrower != null && lendsTo(borrower) && isIdleFor(borrower) && !isShutdown()) {
            borrower.borrow(task, this);
        } else {
            enqueue(task);
        }
    }

    private boolean lendsTo(Borrower borrower) {
        return borrower.mayBorrow() && (sharing == Sharing.LENDS || takesBriefWork(borrower));
    }

    /** Brief work can turn out long, and then it must not keep the thread of another applier. */
    private boolean takesBriefWork(Borrower borrower) {
        return borrower.sendsBriefWork() && (borrower.isReplaceable() || borrower.belongsTo(this));
    }

    /** Implements {@link SharingExecutor#sendBriefWork}. */
    static void sendBriefWork(Runnable send) {
        Borrower borrower = BORROWER.get();
        if (borrower == null) {
            send.run();
            return;
        }
        borrower.sendsBriefWork(true);
        try {
            send.run();
        } finally {
            borrower.sendsBriefWork(false);
        }
    }

    /** A busy pool need not be woken, and works beside the borrower. */
    private boolean isIdleFor(Borrower borrower) {
        return unfinished.get() == (borrower.belongsTo(this) ? 1 : 0);
    }

    /** Runs a task on a thread of this pool. */
    void enqueue(Runnable task) {
        unfinished.incrementAndGet();
        super.execute(task);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        if (BORROWER.get() == null) {
            BORROWER.set(new Borrower(this, limits));
        }
        BORROWER.get().mayBorrow(sharing != Sharing.RUNS_USER_CODE);
    }

    /** Lets the current thread borrow until its task has ended. */
    static void allowBorrowing() {
        Borrower borrower = BORROWER.get();
        if (borrower != null) {
            borrower.mayBorrow(true);
        }
    }

    @Override
    protected void afterExecute(Runnable task, Throwable failure) {
        try {
            BORROWER.get().runBorrowed();
        } finally {
            unfinished.decrementAndGet();
        }
    }

    /** A user's state machine always runs on the same thread. */
    boolean mayGrow() {
        return sharing != Sharing.RUNS_USER_CODE;
    }

    /** Adds a thread in the place of one that a borrowed task keeps. */
    synchronized void grow() {
        setMaximumPoolSize(getMaximumPoolSize() + 1);
        setCorePoolSize(getMaximumPoolSize());
        prestartCoreThread(); // for a task whose sender has just seen the old size
    }

    synchronized void shrink() {
        setCorePoolSize(getCorePoolSize() - 1);
        setMaximumPoolSize(getCorePoolSize());
    }
}
