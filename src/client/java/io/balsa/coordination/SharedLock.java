package io.balsa.coordination;

import io.balsa.client.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/** A lock that one holder at a time can have in the cluster. The others get it in the order in which they asked. */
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
     * @param timeout how long to wait for the lock. The cluster has that time for its answer, but at least three
     *     seconds or {@code raft.client.timeout}, whichever is shorter. If no session can be opened at the beginning,
     *     the wait ends after {@code raft.client.timeout}. A later outage does not end it
     * @throws TakenException when another owner certainly has it
     * @throws UnavailableException when the cluster does not answer in time, or the thread is interrupted. The lock is
     *     not held then
     */
    public Held acquire(Duration timeout) {
        return onePermit.acquire(1, timeout);
    }

    /** Does {@link #acquire} without blocking. A program that cancels the stage leaves the queue. */
    public CompletionStage<Held> acquireAsync(Duration timeout) {
        return onePermit.acquireAsync(1, timeout);
    }

    /**
     * Gets the lock if it is free.
     *
     * @return empty when another owner certainly has it
     * @throws UnavailableException when the cluster does not answer within {@code raft.client.timeout}, or the thread
     *     is interrupted. The lock is not held then
     */
    public Optional<Held> tryAcquire() {
        return onePermit.tryAcquire(1);
    }

    /** Does {@link #tryAcquire} without blocking. */
    public CompletionStage<Optional<Held>> tryAcquireAsync() {
        return onePermit.tryAcquireAsync(1);
    }

    /**
     * Returns this lock for code that knows {@link Lock}. All objects of one name and one {@link Coordination} are one
     * lock. Its owner is a thread, which may lock it several times. It has no conditions.
     *
     * <ul>
     *   <li>{@code lock} and {@code lockInterruptibly} wait through an outage of the cluster. {@code tryLock} answers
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
     * still that of the lost grant, which a storage then refuses.
     *
     * @throws IllegalMonitorStateException when this thread has not locked it
     */
    public long fence() {
        return adapter.fence();
    }
}
