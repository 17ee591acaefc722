package io.balsa.sim.plan;

import io.balsa.sim.fixture.ReadableTrace;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Everything that a seed decides before its run begins: the conditions of the run, and which faults happen when. Each
 * fault has a seed of its own, so that leaving one out does not change the others.
 */
public record RunPlan(
        long seed,
        FaultProfile profile,
        RunConditions runConditions,
        List<PlannedFault> plannedFaults,
        RunReduction reduction) {
    /** How long faults happen in a run that is not shortened. */
    public static final Duration FAULT_PERIOD = Duration.ofSeconds(12);

    private static final int SHORTEST_PAUSE_MILLIS = 50;
    private static final int LONGEST_PAUSE_MILLIS = 900;

    /** A fault of this kind at this time; its seed decides the details. */
    public record PlannedFault(int number, Duration at, FaultKind fault, long seed) {}

    public static RunPlan of(long seed, FaultProfile profile) {
        return of(seed, profile, RunReduction.NONE);
    }

    public static RunPlan of(long seed, FaultProfile profile, RunReduction reduction) {
        SplittableRandom random = new SplittableRandom(seed);
        RunConditions runConditions = RunConditions.drawn(random, profile);
        List<PlannedFault> plannedFaults = new ArrayList<>();
        List<PlannedFault> drawn = drawFaults(random, runConditions.faults());
        storeConditions(seed, profile, reduction, runConditions)
                .ifPresent(store -> addStoreFaults(drawn, store, random));
        for (PlannedFault plannedFault : drawn) {
            boolean happens = !reduction.without().contains(plannedFault.number())
                    && plannedFault.at().compareTo(reduction.span()) < 0;
            if (happens) {
                plannedFaults.add(plannedFault);
            }
        }
        return new RunPlan(
                seed, profile, runConditions.without(reduction.calm()), List.copyOf(plannedFaults), reduction);
    }

    /** The plan of the same seed with this reduction instead. */
    public RunPlan reduced(RunReduction next) {
        return of(seed, profile, next);
    }

    /** The command that repeats exactly this run. */
    public String command() {
        String options = reduction.options();
        return "bin/sim.sh --seeds 1 --seed " + seed + (profile == FaultProfile.ALL ? "" : " --profile " + profile)
                + (options.isEmpty() ? "" : " " + options);
    }

    /** The failure of the whole run, with this plan and the last events. */
    public Violation failed(ReadableTrace trace, Throwable failure) {
        return new Violation(this + "\n", failure, trace.toString());
    }

    private static List<PlannedFault> drawFaults(SplittableRandom random, List<FaultKind> faults) {
        List<PlannedFault> plannedFaults = new ArrayList<>();
        long at = drawPause(random);
        while (at < FAULT_PERIOD.toMillis() && !faults.isEmpty()) {
            FaultKind fault = faults.get(random.nextInt(faults.size()));
            plannedFaults.add(
                    new PlannedFault(plannedFaults.size() + 1, Duration.ofMillis(at), fault, random.nextLong()));
            at += drawPause(random);
        }
        return plannedFaults;
    }

    private static void addStoreFaults(List<PlannedFault> drawn, StoreConditions store, SplittableRandom random) {
        int number = drawn.size();
        drawn.removeIf(plannedFault -> store.excludes(plannedFault.fault()));
        for (long at = 3L * drawPause(random); at < FAULT_PERIOD.toMillis(); at += 3L * drawPause(random)) {
            drawn.add(new PlannedFault(++number, Duration.ofMillis(at), store.nextFault(random), random.nextLong()));
        }
        drawn.sort(Comparator.comparing(PlannedFault::at));
    }

    /** The plan of a run whose faults last, which replaces the conditions and the faults; empty in other profiles. */
    public Optional<LastingPlan> lasting() {
        return profile == FaultProfile.LASTING
                ? Optional.of(LastingPlan.of(seed, reduction.without()))
                : Optional.empty();
    }

    /** The plan of a run with an operator who errs, which replaces the faults; empty in other profiles. */
    public Optional<MistakePlan> mistakes() {
        return profile == FaultProfile.MISTAKES ? Optional.of(MistakePlan.of(seed, reduction)) : Optional.empty();
    }

    /** The numbers of the faults that happen. */
    public List<Integer> faultNumbers() {
        if (mistakes().isPresent()) {
            return mistakes().get().steps().stream()
                    .map(MistakePlan.Step::number)
                    .toList();
        }
        return lasting()
                .map(plan -> plan.faults().stream().map(LastingPlan.Fault::number))
                .orElseGet(() -> plannedFaults.stream().map(PlannedFault::number))
                .toList();
    }

    /** How the servers keep state on disk; empty when they have none. */
    public Optional<StoreConditions> storeConditions() {
        return storeConditions(seed, profile, reduction, runConditions);
    }

    /** Few seeds damage the log, and state on disk would displace that fault. Its own profile has both. */
    private static Optional<StoreConditions> storeConditions(
            long seed, FaultProfile profile, RunReduction reduction, RunConditions conditions) {
        return StoreConditions.of(seed, profile, reduction)
                .filter(store ->
                        profile == FaultProfile.STORE || !conditions.faults().contains(FaultKind.FILE_DAMAGE));
    }

    /** Whether the servers have machines with names, which need format level 3. */
    public boolean hasNamedMachines() {
        return runConditions.locks() || storeConditions().isPresent();
    }

    private static int drawPause(SplittableRandom random) {
        return random.nextInt(SHORTEST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
    }

    @Override
    public String toString() {
        if (lasting().isPresent()) {
            return "seed " + seed + ", " + lasting().get();
        }
        if (mistakes().isPresent()) {
            return "seed " + seed + ", " + runConditions + ", " + mistakes().get();
        }
        return "seed " + seed + ", " + runConditions
                + storeConditions().map(store -> ", " + store).orElse("") + ", " + plannedFaults.size() + " faults";
    }
}
