package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.sim.shards.GrowingShards;
import io.balsa.sim.shards.GrowingShards.Situation;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Shards grow under one-way links, splits, restarts, and stuck or set-back replicas. {@code -Dsim.growth=N} runs N
 * seeds, from {@code -Dsim.firstGrowthSeed} on. A run that misses a {@link Situation} fails.
 */
@Tag("long")
final class GrowingShardsSeedsTest {
    /** Few seeds reach this situation, so it has one of its own. */
    private static final Situation RARE = Situation.LEADERSHIP_RIGHT_AFTER_A_DEAF_RESTART;

    private final Set<Situation> missed = EnumSet.complementOf(EnumSet.of(RARE));

    @TestFactory
    Stream<DynamicTest> writesGoOnAndTheQuotaHolds() {
        Stream<DynamicTest> seeds = LongStream.iterate(Long.getLong("sim.firstGrowthSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.growth", 9))
                .mapToObj(seed -> dynamicTest("seed " + seed, () -> missed.removeAll(GrowingShards.play(seed))));
        return Stream.concat(seeds, Stream.of(dynamicTest("the run is not vacuous", this::requireAllSituations)));
    }

    private void requireAllSituations() {
        assertThat(missed)
                .as("situations that no seed has reached; run more seeds, or repair their faults")
                .isEmpty();
    }

    /** In this seed, a node has restarted while it was deaf, and leads a shard as soon as it hears again. */
    @Test
    void aNodeThatIsBackRefusesNothingByItsOldKnowledge() {
        assertThat(GrowingShards.play(11)).contains(RARE);
    }
}
