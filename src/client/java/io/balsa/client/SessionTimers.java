package io.balsa.client;

import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;

/** The clock of this host and the timers of one {@link KeptSession}, which end with the session. */
final class SessionTimers implements KeptSession.Timers {
    private final Map<Object, Future<?>> pending = new HashMap<>();
    private boolean cancelled;

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public synchronized void after(long millis, Runnable action) {
        if (!cancelled) {
            Object key = new Object();
            pending.put(key, TimerThread.after(Duration.ofMillis(millis), () -> run(key, action)));
        }
    }

    @Override
    public synchronized void cancelAll() {
        cancelled = true;
        pending.values().forEach(timer -> timer.cancel(false));
        pending.clear();
    }

    private void run(Object key, Runnable action) {
        synchronized (this) {
            pending.remove(key);
        }
        action.run();
    }
}
