package io.balsa.coordination;

import io.balsa.client.UnavailableException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A cluster-wide semaphore. Its permits are granted in the order in which they were requested. */
public final class SharedSemaphore {
    private final Context context;
    private final String name;
    private final int limit;

    SharedSemaphore(Context context, String name, int limit) {
        this.context = context;
        this.name = Objects.requireNonNull(name, "name");
        this.limit = limit;
    }

    /**
     * Waits for some permits, as {@link SharedLock#acquire} does for a lock.
     *
     * @param permits from 1 to the number that the semaphore has
     * @throws IllegalArgumentException when it is outside that range, or when other programs use the semaphore with
     *     another number of permits
     * @throws TakenException when other owners are known to hold them
     * @throws UnavailableException when the cluster does not answer in time, or the thread is interrupted. No permit is
     *     held then
     */
    public Held acquire(int permits, Duration timeout) {
        return acquiring(permits, timeout).await();
    }

    /** Asynchronous version of {@link #acquire}. Cancelling the stage leaves the queue. */
    public CompletionStage<Held> acquireAsync(int permits, Duration timeout) {
        return acquiring(permits, timeout).start();
    }

    /** Acquires permits if they are free; see {@link SharedLock#tryAcquire}. */
    public Optional<Held> tryAcquire(int permits) {
        return Acquisition.ifFree(context, wanted(permits)).await();
    }

    /** Asynchronous version of {@link #tryAcquire}. */
    public CompletionStage<Optional<Held>> tryAcquireAsync(int permits) {
        return Acquisition.ifFree(context, wanted(permits)).start();
    }

    private Operation<Held> acquiring(int permits, Duration timeout) {
        Wanted wanted = wanted(permits);
        return Acquisition.within(timeout, context, wanted, Acquisition.Patience.FOR_PERMITS)
                .map(granted -> granted.orElseThrow(wanted::taken));
    }

    Wanted wanted(int permits) {
        return Wanted.of(name, limit, permits, context.environment().processName());
    }
}
