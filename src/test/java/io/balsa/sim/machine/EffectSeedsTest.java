package io.balsa.sim.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.StateMachine;
import io.balsa.sim.machine.MachineSimulation.Generator;
import io.balsa.sim.machine.MachineSimulation.Plan;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.ReplayChecks;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.Step;
import io.balsa.sim.replay.StepProgress;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.testkit.Depot;
import io.balsa.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under faults, no timer, answer or event of a {@link Depot} is lost or doubled; {@code sim.effects} has the checks.
 * These are the clusters of a user's simulation, without the replays that look for mistakes of the machine itself.
 * {@code -Dsimulation.seeds=N} plays N seeds in each test, and no two tests play the same seed.
 */
@Tag("long")
final class EffectSeedsTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 5);
    private static final List<Generator> GENERATORS = List.of(
            new Generator(Step.Kind.COMMAND, "", Depot::command), new Generator(Step.Kind.QUERY, "", Depot::query));

    @Test
    void onTheHeap() {
        play(0, () -> new Depot.OnHeap(2), Optional.empty());
    }

    @Test
    void onDisk() {
        play(1, () -> new Depot.OnDisk(2), Optional.empty());
    }

    @Test
    void throughAnUpgradeOnTheHeap() {
        play(2, () -> new Depot.OnHeap(3), Optional.of(() -> new Depot.OnHeap(2)));
    }

    @Test
    void throughAnUpgradeOnDisk() {
        play(3, () -> new Depot.OnDisk(3), Optional.of(() -> new Depot.OnDisk(2)));
    }

    private static void play(
            long test, Simulation.Factory<StateMachine> machine, Optional<Simulation.Factory<StateMachine>> old) {
        Code<?> code = Code.withoutInvariants(machine);
        Plan plan = new Plan(
                code,
                old.map(Code::withoutInvariants),
                GENERATORS,
                List.of(),
                1 + test * SEEDS,
                SEEDS,
                SimEnvironment.WALL_CLOCK_AT_START,
                Duration.ZERO);
        EventCounts counts = new EventCounts();
        for (long seed = plan.firstSeed(); seed < plan.firstSeed() + SEEDS; seed++) {
            counts.add(play(seed, plan));
        }
        System.out.println("seeds=" + SEEDS + " " + counts);

        assertThat(List.of("timers", "waiters", "events")).allMatch(name -> counts.get(name) > 5L * SEEDS);
        assertThat(List.of("endedSessions", "crashes", "powerCuts", "partitions", "snapshots"))
                .allMatch(name -> counts.get(name) >= SEEDS);
    }

    private static EventCounts play(long seed, Plan plan) {
        Requests requests = new Requests(plan.code().newMachine());
        StepProgress progress = new StepProgress();
        MachineRun run = new MachineRun(seed, plan, requests, progress);
        List<Step> steps = run.toEnd();
        try (ReplayChecks replays = new ReplayChecks(plan.code(), plan.old(), requests, progress)) {
            List<Observation> model = replays.model(steps);

            assertThat(model.get(model.size() - 1).thrown()).as("seed %d", seed).isEmpty();
            assertThat(run.problem(steps, model)).as("seed %d", seed).isEmpty();
        }
        return run.counts();
    }
}
