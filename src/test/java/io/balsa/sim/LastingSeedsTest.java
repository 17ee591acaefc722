package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.LastingFault;
import io.balsa.sim.plan.LastingPlan;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.runtime.EventCounts;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some seeds with faults that last, and with excess load. {@code bin/sim.sh --profile lasting} runs more of them. */
@Tag("long")
final class LastingSeedsTest {
    private static final int SEEDS = 16;

    /** After the first seeds, only those run that have a kind of fault, or may reach a rule, that is still missing. */
    @Test
    void aSoundMajorityWorksUnderEachKindOfFault() {
        EventCounts total = new EventCounts();
        for (long seed = 1; seed <= 500; seed++) {
            RunPlan plan = RunPlan.of(seed, FaultProfile.LASTING);
            List<LastingPlan.Fault> faults = plan.lasting().orElseThrow().faults();
            boolean mayHasten = plan.lasting().orElseThrow().has(LastingFault.SATURATED);
            if (seed <= SEEDS
                    || (mayHasten && total.get("hastenedHeartbeats") == 0)
                    || faults.stream().anyMatch(fault -> total.get(fault.kind().name()) == 0)) {
                total.add(Seeds.run(plan).counts());
            }
        }

        assertThat(Arrays.stream(LastingFault.values()).map(LastingFault::name))
                .allSatisfy(name -> assertThat(total.get(name)).as(name).isPositive());
        assertThat(List.of(
                        "coldStarts",
                        "quickFailovers",
                        "installed",
                        "reads",
                        "servedUnderLoad",
                        "slowedHeartbeats",
                        "hastenedHeartbeats"))
                .allSatisfy(name -> assertThat(total.get(name)).as(name).isPositive());
        assertThat(total.get("noneElectable")).isZero();
    }
}
