package io.balsa.coordination;

import io.balsa.client.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/** A cluster-wide lock with at most one holder at a time. Waiters acquire it in the order in which they asked. */
public final class SharedLock {
    private final SharedSemaphore onePermit;
    private final LockAdapter adapter;

    SharedLock(Context context, String name, LockAdapter.Holds holds) {
        this.onePermit = new SharedSemaphore(context, name, 1);
        this.adapter = new LockAdapter(context, onePermit.wanted(1), holds);
    }

    /**
     * Waits for the lock.
     *
     * @param timeout how long to wait for the lock. The cluster has this long to answer, but at least the shorter of
     *     three seconds and {@code raft.client.timeout}. If no session can be opened at the beginning, the wait ends
     *     after {@code raft.client.timeout}. A later outage does not end it
     * @throws TakenException when another owner is known to hold it
     * @throws UnavailableException when the cluster does not answer in time, or the thread is interrupted. The lock is
     *     not held then
     */
    public Held acquire(Duration timeout) {
        return onePermit.acquire(1, timeout);
    }

    /** Asynchronous version of {@link #acquire}. Cancelling the stage leaves the queue. */
    public CompletionStage<Held> acquireAsync(Duration timeout) {
        return onePermit.acquireAsync(1, timeout);
    }

    /**
     * Acquires the lock if it is free.
     *
     * @return empty when another owner is known to hold it
     * @throws UnavailableException when the cluster does not answer within {@code raft.client.timeout}, or the thread
     *     is interrupted. The lock is not held then
     */
    public Optional<Held> tryAcquire() {
        return onePermit.tryAcquire(1);
    }

    /** Asynchronous version of {@link #tryAcquire}. */
    public CompletionStage<Optional<Held>> tryAcquireAsync() {
        return onePermit.tryAcquireAsync(1);
    }

    /**
     * Returns a view of this lock as a {@link Lock}. All views with the same name and {@link Coordination} are the same
     * lock. It is owned by a thread, is reentrant, and does not support conditions.
     *
     * <ul>
     *   <li>{@code lock} and {@code lockInterruptibly} wait through an outage of the cluster. {@code tryLock} returns
     *       false when the cluster does not answer in time.
     *   <li>When the session of a holder is lost, each further lock and unlock of that thread throws an {@link
     *       IllegalMonitorStateException}, until it has called {@code unlock} as often as it had locked.
     *   <li>When the {@code Coordination} or its client is closed, locking throws an {@link UnavailableException}.
     * </ul>
     */
    public Lock asLock() {
        return adapter;
    }

    /**
     * Returns the {@linkplain Held#fence fence} with which this thread has locked {@link #asLock}. After a loss it is
     * still that of the lost grant, which the storage then rejects.
     *
     * @throws IllegalMonitorStateException when this thread has not locked it
     */
    public long fence() {
        return adapter.fence();
    }
}
