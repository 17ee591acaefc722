package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.sets.SetRun;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Production clients use sets of shards under faults, while the shards move; {@code sim.sets} has the checks. {@code
 * -Dsim.sets=N} runs N seeds, from {@code -Dsim.firstSetSeed} on. Even ones also remove and add a member.
 */
@Tag("long")
final class SetClientSeedsTest {
    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("sim.firstSetSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.sets", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void programsKeepTheirGuaranteesWhileShardsMove(long seed) {
        System.out.println("seed=" + seed + " " + new SetRun(seed).play());
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(new SetRun(2).play()).hasToString(new SetRun(2).play().toString());
    }
}
