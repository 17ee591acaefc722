package io.balsa.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SpareCoreTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long PERIOD = 100 * MILLISECOND;

    @ParameterizedTest
    @CsvSource({"100, true", "90, true", "75, false", "50, false", "25, false"})
    void aProcessWithACpuLimitHasNone(int percentOfACore, boolean spare) {
        assertThat(SpareCore.exists(limitedTo(percentOfACore * MILLISECOND))).isEqualTo(spare);
    }

    /** Returns the clock of a thread that is stopped for the rest of each period when it has used its quota. */
    private static LongSupplier limitedTo(long quota) {
        AtomicLong time = new AtomicLong();
        return () -> time.updateAndGet(now -> now + (now % PERIOD < quota ? MILLISECOND / 10 : PERIOD - now % PERIOD));
    }
}
