package io.balsa.threads;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for a stage, and tells why one has failed. */
@InternalApi
public final class Waits {
    private Waits() {}

    /**
     * Waits until a stage has completed in any way. An interrupt does not end the wait, and the thread keeps it.
     * A {@code close} method needs this, because programs close things on threads that were interrupted.
     *
     * @return false when the time was over before
     */
    public static boolean uninterruptibly(CompletionStage<?> stage, Duration limit) {
        CountDownLatch completed = new CountDownLatch(1);
        // Without an executor, a stage of Pekko's would use the common pool.
        stage.whenCompleteAsync((value, failure) -> completed.countDown(), Runnable::run);
        long begin = System.nanoTime();
        long nanos = TimeUnit.NANOSECONDS.convert(limit);
        boolean interrupted = false;
        while (true) {
            try {
                completed.await(nanos - (System.nanoTime() - begin), TimeUnit.NANOSECONDS);
                break;
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return completed.getCount() == 0;
    }

    /** Returns why a stage has failed, without the wrappers that dependent stages add; null for null. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? causeOf(failure.getCause())
                : failure;
    }
}
