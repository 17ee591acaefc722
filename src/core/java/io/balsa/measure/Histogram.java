package io.balsa.measure;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** Counts values by size since the start. Any thread may add values and read the counts. */
@InternalApi
public final class Histogram {
    private final long[] bounds;
    private final LongAdder[] counts;
    private final LongAdder sum = new LongAdder();

    /**
     * @param bounds the largest value of each bucket in ascending order; the last bucket has none
     */
    Histogram(long... bounds) {
        this.bounds = bounds.clone();
        this.counts = new LongAdder[bounds.length + 1];
        Arrays.setAll(counts, bucket -> new LongAdder());
    }

    /**
     * The counts so far.
     *
     * @param bounds the largest value of each bucket except the last
     * @param counts number of values in each bucket; one element more than {@code bounds}
     * @param sum sum of all values
     */
    public record Counts(long[] bounds, long[] counts, long sum) {}

    void add(long value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        counts[bucket].increment();
        sum.add(value);
    }

    /** Returns the counts so far. Values that are added at the same time may be missing. */
    public Counts counts() {
        return new Counts(
                bounds.clone(), Arrays.stream(counts).mapToLong(LongAdder::sum).toArray(), sum.sum());
    }
}
