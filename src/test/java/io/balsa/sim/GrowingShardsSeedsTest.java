package io.balsa.sim;

import io.balsa.sim.shards.GrowingShards;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shards grow under one-way links, splits, restarts and set-back replicas. {@code -Dsim.growth=N} runs N seeds, from
 * {@code -Dsim.firstGrowthSeed} on.
 */
@Tag("long")
final class GrowingShardsSeedsTest {
    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("sim.firstGrowthSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.growth", 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void writesGoOnAndTheQuotaHolds(long seed) {
        GrowingShards.play(seed);
    }

    /** In this seed, shards of one node grow on both sides of a split. */
    @Test
    void theSidesOfASplitShareTheRoom() {
        GrowingShards.play(9);
    }

    /** In this seed, commands wait for room when their leader loses its majority, and it is elected again. */
    @Test
    void theTimeWithoutALeaderIsNoWaitForRoom() {
        GrowingShards.play(251);
    }
}
