package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Which generation follows another. */
final class NextGenerationTest {
    private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    @Test
    void aGenerationIsTheClockInMicroseconds() {
        assertThat(NextGeneration.after(0, NOW)).isEqualTo(NOW * 1000);
        assertThat(NextGeneration.after(NOW * 1000, NOW + 1)).isEqualTo(NOW * 1000 + 1000);
    }

    @Test
    void aWrongClockStillGivesALargerGenerationThatIsExactInJson() {
        for (long millis : new long[] {Long.MIN_VALUE, 0, 1000, NOW - 1, NOW, 9_000_000_000_000L, Long.MAX_VALUE}) {
            assertThat(NextGeneration.after(NOW * 1000, millis))
                    .isEqualTo(NOW * 1000 + NextGeneration.STEP_WITHOUT_CLOCK);
        }
        assertThat(NextGeneration.after(0, Instant.parse("2220-01-01T00:00:00Z").toEpochMilli()))
                .isLessThan((1L << 53) - 1_000_000_000_000_000L);
    }
}
