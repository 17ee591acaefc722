package io.balsa.cli.bench;

import io.balsa.InternalApi;
import org.HdrHistogram.Histogram;

/**
 * The result of one load run.
 *
 * @param times latencies of the successful commands, ns
 * @param errors commands that failed or whose outcome is unknown
 * @param nanos from the first command sent to the last one answered
 */
@InternalApi
public record LoadResult(Histogram times, long errors, long nanos) {
    public double opsPerSecond() {
        return times.getTotalCount() * 1e9 / nanos;
    }

    /** Returns the latency, in ns, that this percentage of the successful commands did not exceed. */
    public long percentile(double percentage) {
        return times.getValueAtPercentile(percentage);
    }
}
