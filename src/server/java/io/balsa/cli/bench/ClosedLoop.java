package io.balsa.cli.bench;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Closed-loop load: each loop sends its next command when the one before is answered, on the thread that delivers the
 * answer. Latency is measured from sending to the answer.
 */
@InternalApi
public final class ClosedLoop {
    /** The most loops: a {@link Phaser} can count 65535 parties. */
    public static final int MAX_LOOPS = 65_000;

    /** Delays the next command after a failure, so that a loop does not spin when no node answers. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final long begin = System.nanoTime();
    private final AtomicLong left;
    private final LatencyRecorder latencyRecorder = new LatencyRecorder();
    private final Phaser loops = new Phaser(1);
    private volatile long end;

    private ClosedLoop(Duration duration, long commands) {
        this.end = begin + duration.toNanos();
        this.left = new AtomicLong(commands);
    }

    /** Returns a load that sends for this long. */
    public static ClosedLoop lasting(Duration duration) {
        return new ClosedLoop(duration, Long.MAX_VALUE);
    }

    /** Returns a load that ends after this many successful commands. */
    public static ClosedLoop of(long commands) {
        return new ClosedLoop(Duration.ofDays(1), commands);
    }

    /**
     * Starts another loop.
     *
     * @param send sends one command, and does not block
     */
    public void start(Supplier<? extends CompletionStage<?>> send) {
        loops.register();
        next(send);
    }

    /** Waits until the load is over and all commands are answered. An interrupt ends the load early. */
    public LoadResult finish() {
        try {
            loops.awaitAdvanceInterruptibly(loops.arrive());
        } catch (InterruptedException interrupted) {
            end = System.nanoTime();
        }
        return latencyRecorder.after(System.nanoTime() - begin);
    }

    private void next(Supplier<? extends CompletionStage<?>> send) {
        long sent = System.nanoTime();
        if (sent - end >= 0 || left.getAndDecrement() <= 0) {
            loops.arriveAndDeregister();
            return;
        }
        send.get().whenComplete((answer, failure) -> answered(send, sent, failure));
    }

    private void answered(Supplier<? extends CompletionStage<?>> send, long sent, Throwable failure) {
        if (failure == null) {
            latencyRecorder.done(System.nanoTime() - sent);
            next(send);
            return;
        }
        latencyRecorder.failed();
        left.incrementAndGet();
        Future<?> _ = TimerThread.after(RETRY_DELAY, () -> next(send));
    }
}
