package io.balsa.cli.bench;

import io.balsa.InternalApi;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;

/** Records the latency of successful commands and counts the failed ones. Thread-safe. */
@InternalApi
public final class LatencyRecorder {
    /** The longest latency that is recorded, ns. Longer ones are recorded as this one. */
    private static final long MAX_LATENCY = TimeUnit.MINUTES.toNanos(1);

    private final ConcurrentHistogram times = new ConcurrentHistogram(MAX_LATENCY, 3);
    private final LongAdder errors = new LongAdder();

    /** Records a successful command with its latency, ns. */
    public void done(long nanos) {
        times.recordValue(Math.min(MAX_LATENCY, Math.max(0, nanos)));
    }

    public void failed() {
        errors.increment();
    }

    /**
     * Returns the result so far.
     *
     * @param nanos how long the run has taken
     */
    public LoadResult after(long nanos) {
        return new LoadResult(times, errors.sum(), nanos);
    }
}
