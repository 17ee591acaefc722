package io.balsa.pekko;

import io.balsa.client.UnavailableException;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * The timers of the leases of one actor system. They do not use its scheduler, whose threads may be busy, but they end
 * with it.
 */
final class LeaseTimers {
    private final Map<Object, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Like {@link TimerThread#pause}, but fails with an {@link UnavailableException} at {@link #close}. */
    CompletableFuture<Void> pause(Duration time) {
        CompletableFuture<Void> pause = TimerThread.pause(time);
        Object key = new Object();
        running.put(key, pause);
        Future<?> unused = pause.whenComplete((over, failure) -> running.remove(key));
        if (closed) {
            fail(pause);
        }
        return pause;
    }

    int running() {
        return running.size();
    }

    void close() {
        closed = true;
        running.values().forEach(LeaseTimers::fail);
    }

    private static void fail(CompletableFuture<Void> pause) {
        pause.completeExceptionally(new UnavailableException("the leases are closed with their actor system"));
    }
}
