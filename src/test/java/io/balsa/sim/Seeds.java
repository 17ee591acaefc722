package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunResult;
import io.balsa.sim.plan.StoreConditions;
import io.balsa.sim.runs.FaultRun;
import io.balsa.sim.runs.MinimumCounts;
import io.balsa.sim.runs.ViolationReport;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Runs seeds one after another, each with faults and with all checks.
 *
 * <p>Always begins with the same seeds, and by default runs only a few. {@code -Dsim.many=true} runs 50 in
 * each half. Only then are there enough seeds to ask that every rare event has
 * happened. While one is still too rare, up to twice as many run.
 */
final class Seeds {
    private static final boolean FEW = !Boolean.getBoolean("sim.many");
    private static final int AT_LEAST = FEW ? 3 : 50;
    private static final Duration SHRINKING = Duration.ofSeconds(60);

    private Seeds() {}

    /** Every other seed from {@code first} on: the other half may run in another JVM beside this one. */
    static void runHalf(long first) {
        run(FaultProfile.ALL, first, 2, AT_LEAST);
    }

    /** Runs seeds with programs that use locks, keys that expire, and watches. */
    static void runWithLocks() {
        EventCounts total = run(FaultProfile.LOCKS, 1, 1, 7);
        assertThat(total.get("grants")).isPositive();
    }

    /** Runs seeds with an operator who errs. Some refusals are so rare that only a hundred seeds must have them. */
    static void runWithMistakes() {
        EventCounts total = run(FaultProfile.MISTAKES, 1, 1, FEW ? 8 : 100);
        assertThat(total.get("refusedOtherId")).isPositive();
    }

    /** Runs seeds whose state moves and gets damaged, until all that has happened; one or two usually do. */
    static void runWithStore() {
        List<String> events = List.of("storeReads", "filesReceived", "restoresRead", "movesToDisk", "damageRefilled");
        EventCounts total = new EventCounts();
        Iterator<RunPlan> plans = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> RunPlan.of(seed, FaultProfile.STORE))
                .filter(plan -> isRich(plan.storeConditions().orElseThrow()))
                .limit(10)
                .iterator();
        while (plans.hasNext() && events.stream().anyMatch(name -> total.get(name) == 0)) {
            total.add(run(plans.next()).counts());
        }
        assertThat(events)
                .allSatisfy(name -> assertThat(total.get(name)).as(name).isPositive());
    }

    private static boolean isRich(StoreConditions store) {
        return store.damage() && store.ranges() && store.keyValues() == StoreConditions.Placement.CHANGING;
    }

    /**
     * Runs seeds from {@code first} on, and returns what has happened in them.
     *
     * @param step from one seed to the next
     * @param atLeast how many seeds to run in any case
     */
    private static EventCounts run(FaultProfile profile, long first, long step, long atLeast) {
        EventCounts total = new EventCounts();
        long seed = first;
        long wanted;
        do {
            total.add("seeds", 1);
            total.add(run(RunPlan.of(seed, profile)).counts());
            seed += step;
            wanted = tooRare(total, profile, atLeast).isEmpty() ? atLeast : 2 * atLeast;
        } while (total.get("seeds") < wanted);

        System.out.println("simulator: " + total + " violations=0");
        assertThat(total.get("committed")).isPositive();
        if (profile != FaultProfile.MISTAKES) {
            assertThat(total.get("agreements")).isPositive();
        }
        assertThat(tooRare(total, profile, atLeast)).as("happened too seldom").isEmpty();
        return total;
    }

    private static String tooRare(EventCounts total, FaultProfile profile, long seeds) {
        return FEW ? "" : MinimumCounts.below(total, profile, seeds, RunPlan.FAULT_PERIOD);
    }

    /** Runs a plan; shrinks and reports its violation, if there is one. */
    static RunResult run(RunPlan plan) {
        try {
            return FaultRun.run(plan);
        } catch (Violation violation) {
            System.out.println(ViolationReport.of(plan, violation, SHRINKING));
            throw violation;
        }
    }
}
