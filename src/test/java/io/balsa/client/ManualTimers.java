package io.balsa.client;

import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A clock and timers that move only when the test says so. */
public final class ManualTimers implements ClientEnvironment {
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis));
    private long nowMillis;

    private record Timer(long dueMillis, Runnable action) {}

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    @Override
    public Future<?> after(Duration delay, Runnable action) {
        FutureTask<Void> timer = new FutureTask<>(action, null);
        timers.add(new Timer(nowMillis + delay.toMillis(), timer));
        return timer;
    }

    public void passMillis(long millis) {
        long end = nowMillis + millis;
        while (!timers.isEmpty() && timers.peek().dueMillis() <= end) {
            Timer next = timers.remove();
            nowMillis = next.dueMillis();
            next.action().run();
        }
        nowMillis = end;
    }
}
