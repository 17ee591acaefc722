package io.balsa.measure;

import io.balsa.InternalApi;
import java.util.function.LongSupplier;

/**
 * A clock, and the measurements to which durations are added.
 *
 * @param nanos monotonic time in nanoseconds
 */
@InternalApi
public record Stopwatch(LongSupplier nanos, Measures measures) {
    public long now() {
        return nanos.getAsLong();
    }
}
