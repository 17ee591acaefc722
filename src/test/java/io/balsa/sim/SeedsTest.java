package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The odd half of the {@link Seeds} that run in every build. {@code bin/sim.sh} runs more of them, or one of them
 * again.
 */
final class SeedsTest {
    @Test
    void noOddSeedBreaksAPromise() {
        Seeds.runHalf(1);
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameRun() {
        RunResult once = run(7);
        RunResult again = run(7);
        assertThat(again.hash()).isEqualTo(once.hash());
        assertThat(again.counts()).hasToString(once.counts().toString());
        assertThat(run(8).hash()).isNotEqualTo(once.hash());
    }

    private static RunResult run(long seed) {
        return Seeds.run(RunPlan.of(seed, FaultProfile.ALL));
    }
}
