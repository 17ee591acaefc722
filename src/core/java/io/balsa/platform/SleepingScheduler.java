package io.balsa.platform;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The timers of an actor system. Its thread sleeps until the next one is due. Pekko's own scheduler wakes at every
 * tick, which is most of what an idle node costs.
 *
 * <p>A timer fires at the first tick after its time, so the thread wakes at most once for each tick. Pekko creates this
 * class by its name.
 */
@InternalApi
public final class SleepingScheduler extends AbstractScheduler implements Closeable {
    private static final long NEVER = Long.MAX_VALUE / 2;

    private final long start = System.nanoTime();
    private final NavigableSet<Timer> timers = new TreeSet<>();
    private final long tick;
    private final LoggingAdapter log;
    private final Thread thread;
    private long scheduled;
    private long wakesAt;
    private boolean closed;

    private final class Timer implements Cancellable, Comparable<Timer> {
        private final long due;
        private final long number;
        private final Runnable task;
        private final ExecutionContext executor;
        private volatile boolean cancelled;

        Timer(long due, long number, Runnable task, ExecutionContext executor) {
            this.due = due;
            this.number = number;
            this.task = task;
            this.executor = executor;
        }

        @Override
        public int compareTo(Timer other) {
            return due == other.due ? Long.compare(number, other.number) : Long.compare(due, other.due);
        }

        @Override
        public boolean cancel() {
            return remove(this);
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    /** Repeats a task at a fixed rate, until it fails or is cancelled. */
    private final class Repeated implements Cancellable, Runnable {
        private final long interval;
        private final Runnable task;
        private final ExecutionContext executor;
        private long due;
        private Timer next;
        private boolean cancelled;

        Repeated(long interval, Runnable task, ExecutionContext executor) {
            this.interval = interval;
            this.task = task;
            this.executor = executor;
            this.due = now();
        }

        synchronized void continueAfter(long nanos) {
            due += Math.min(nanos, NEVER);
            if (!cancelled) {
                next = add(due, this, executor);
            }
        }

        @Override
        public void run() {
            try {
                task.run();
                continueAfter(interval);
            } catch (RuntimeException failure) {
                if (!PekkoInternals.endsTimer(failure)) {
                    throw failure;
                }
            }
        }

        @Override
        public synchronized boolean cancel() {
            boolean first = !cancelled;
            cancelled = true;
            next.cancel();
            return first;
        }

        @Override
        public synchronized boolean isCancelled() {
            return cancelled;
        }
    }

    /** @param config has {@code pekko.scheduler.tick-duration} */
    public SleepingScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.tick = Math.max(1, config.getDuration("pekko.scheduler.tick-duration", TimeUnit.NANOSECONDS));
        this.log = log;
        this.thread = threads.newThread(this::fireUntilClosed);
        thread.start();
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        Timer timer = add(now() + Math.min(delay.toNanos(), NEVER), task, executor);
        if (delay.length() <= 0 && take(timer)) {
            executor.execute(task);
        }
        return timer;
    }

    /** Deprecated for callers only; every timer with a fixed rate comes here. */
    @Override
    @Deprecated
    public Cancellable schedule(
            FiniteDuration initial, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        requirePositive(interval);
        Repeated repeated = new Repeated(interval.toNanos(), task, executor);
        repeated.continueAfter(initial.toNanos());
        return repeated;
    }

    @Override
    public Cancellable scheduleWithFixedDelay(
            FiniteDuration initial, FiniteDuration delay, Runnable task, ExecutionContext executor) {
        requirePositive(delay);
        return super.scheduleWithFixedDelay(initial, delay, task, executor);
    }

    private static void requirePositive(FiniteDuration interval) {
        if (interval.length() <= 0) {
            throw new IllegalArgumentException("the interval of a timer must be positive: " + interval);
        }
    }

    @Override
    public double maxFrequency() {
        return 1e9 / (double) tick;
    }

    /** Drops all timers, except those that end the threads of dispatchers: Pekko requires that they run now. */
    @Override
    public void close() {
        for (Timer timer : takeAllAndEnd()) {
            if (timer.task instanceof Scheduler.TaskRunOnClose) {
                runLogged(timer.task);
            }
        }
    }

    private synchronized List<Timer> takeAllAndEnd() {
        List<Timer> left = new ArrayList<>(timers);
        timers.clear();
        closed = true;
        LockSupport.unpark(thread);
        return left;
    }

    private long now() {
        return System.nanoTime() - start;
    }

    private synchronized Timer add(long time, Runnable task, ExecutionContext executor) {
        if (closed) {
            throw PekkoInternals.closedScheduler();
        }
        Timer timer = new Timer(time + Math.floorMod(-time, tick), scheduled++, task, executor);
        timers.add(timer);
        if (timer.due < wakesAt) {
            wakesAt = timer.due;
            LockSupport.unpark(thread);
        }
        return timer;
    }

    private synchronized boolean take(Timer timer) {
        return timers.remove(timer);
    }

    private synchronized boolean remove(Timer timer) {
        boolean pending = take(timer);
        if (pending) {
            timer.cancelled = true;
        }
        return pending;
    }

    private void fireUntilClosed() {
        while (!isClosed()) {
            Timer timer = takeDue();
            if (timer == null) {
                Thread.interrupted(); // would end every sleep at once
                LockSupport.parkNanos(this, planSleep());
            } else {
                runLogged(() -> timer.executor.execute(timer.task));
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Returns null when no timer is due. */
    private synchronized Timer takeDue() {
        return !timers.isEmpty() && timers.first().due <= now() ? timers.pollFirst() : null;
    }

    /** Returns the nanoseconds until the next timer. Only an earlier one wakes the thread before. */
    private synchronized long planSleep() {
        wakesAt = timers.isEmpty() ? NEVER : timers.first().due;
        return closed ? 0 : wakesAt - now();
    }

    /** Also catches the error that no thread can be started: without its timers a node would hang. */
    private void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            log.error(failure, "a timer could not start its task");
        }
    }
}
