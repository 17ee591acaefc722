package io.balsa.client;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** A clock and timers that move only when the test says so. */
final class ManualTimers implements KeptSession.Timers {
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis));
    private long nowMillis;

    private record Timer(long dueMillis, Runnable action) {}

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    @Override
    public void after(long millis, Runnable action) {
        timers.add(new Timer(nowMillis + millis, action));
    }

    void passMillis(long millis) {
        long end = nowMillis + millis;
        while (!timers.isEmpty() && timers.peek().dueMillis() <= end) {
            Timer next = timers.remove();
            nowMillis = next.dueMillis();
            next.action().run();
        }
        nowMillis = end;
    }
}
