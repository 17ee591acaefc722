package io.balsa.coordination;

import io.balsa.client.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;

/** A lock that one holder at a time can have in the cluster. The others get it in the order in which they asked. */
public final class SharedLock {
    private final PermitClient permits;
    private final PermitClient.Wanted wanted;

    SharedLock(PermitClient permits, String name) {
        this.permits = permits;
        this.wanted = PermitClient.Wanted.of(name, 1, 1, ThisProcess.NAME);
    }

    /**
     * Waits for the lock.
     *
     * @param timeout how long to wait for the lock, and for the answer of the cluster. Use {@link #tryAcquire} to get
     *     the lock only if it is free. If no session can be opened, the wait ends after {@code raft.client.timeout}
     * @throws TakenException when another owner certainly has it
     * @throws UnavailableException when the cluster does not answer in time. The lock is not held then
     */
    public Held acquire(Duration timeout) {
        return permits.acquire(wanted, timeout);
    }

    /**
     * Gets the lock if it is free.
     *
     * @return empty when another owner certainly has it
     * @throws UnavailableException when the cluster does not answer in time. The lock is not held then
     */
    public Optional<Held> tryAcquire() {
        return permits.tryAcquire(wanted);
    }

    /**
     * Returns this lock for code that knows {@link Lock}. A thread may lock the returned object several times; another
     * one that this method returns excludes it. It has no conditions.
     */
    public Lock asLock() {
        return new LockAdapter(permits, wanted);
    }
}
