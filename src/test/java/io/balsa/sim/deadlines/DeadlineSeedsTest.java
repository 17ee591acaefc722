package io.balsa.sim.deadlines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.runtime.EventCounts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsim.deadlines=N} plays N seeds, and {@code -Dsim.deadline=S} begins with seed S. Odd ones are on disk. */
@Tag("long")
final class DeadlineSeedsTest {
    private static final int SEEDS = Integer.getInteger("sim.deadlines", 6);
    private static final long FIRST = Long.getLong("sim.deadline", 1);

    @Test
    void noEventIsSkippedAndEachDeadlineIsKeptOnce() {
        EventCounts counts = new EventCounts();
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                new PlannerRun(seed, counts).play();
            } catch (Exception | AssertionError failure) {
                throw new AssertionError("-Dsim.deadlines=1 -Dsim.deadline=" + seed + " fails: " + failure, failure);
            }
        }

        System.out.println("seeds=" + SEEDS + " " + counts);
        assertThat(List.of("terms", "overtaken", "lost", "timers")).allMatch(name -> counts.get(name) >= SEEDS / 2);
    }
}
