package io.balsa.sim.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.StateMachine;
import io.balsa.sim.replay.Code;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.Step;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.testkit.Simulation;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks behind a user's simulation that a sound Balsa never fails, and its limit on time. */
final class MachineSimulationTest {
    private static final byte[] COMMAND = {'c'};

    private final MachineHistory history = new MachineHistory();

    @Test
    void aHistoryInTheOrderOfTheLogIsExplained() {
        command().accept(done(3, 3));
        command().accept(new Outcome.Unknown<>("no answer"));
        query().accept(done(4, 4));

        assertThat(contradictionOf(3, 4)).isEmpty();
    }

    @Test
    void aCommandMayNotBeAppliedTwice() {
        command().accept(done(3, 3));

        assertThat(contradictionOf(3, 4)).get().asString().contains("applied twice");
    }

    @Test
    void aRefusedCommandMayNotBeApplied() {
        command().accept(new Outcome.Unavailable<>("no leader"));

        assertThat(contradictionOf(3)).get().asString().contains("although it was refused");
    }

    @Test
    void anAcknowledgedCommandMayNotBeLost() {
        command().accept(done(3, 3));

        assertThat(contradictionOf()).get().asString().contains("not applied");
    }

    @Test
    void aQueryMayNotMissAnEarlierCommand() {
        command().accept(done(3, 3));
        query().accept(done(2, 2));

        assertThat(contradictionOf(3)).get().asString().contains("began after an answer with index 3");
    }

    @Test
    void anAnswerMustBeThatOfTheModel() {
        query().accept(done(2, 9));

        assertThat(contradictionOf()).get().asString().contains("one machine alone answers \\x02");
    }

    @Test
    void aRunWithoutFaultsFails() {
        EventCounts counts = new EventCounts();
        counts.add("commands", 100);
        counts.add("changes", 100);

        assertThatThrownBy(() -> MachineSimulation.checkCounts(counts, false)).hasMessageContaining("no faults");
    }

    /** Waits in {@code apply} until the simulation gives up and interrupts it. */
    private static final class Waiting implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    @Tag("long")
    void aMachineThatNeverReturnsEndsTheRun() {
        Simulation.Factory<Waiting> factory = Waiting::new;
        List<MachineSimulation.Generator> commands =
                List.of(new MachineSimulation.Generator(Step.Kind.COMMAND, "", random -> "wait"));
        MachineSimulation.Plan plan = new MachineSimulation.Plan(
                Code.withoutInvariants(factory),
                Optional.empty(),
                commands,
                List.of(),
                5,
                1,
                SimEnvironment.WALL_CLOCK_AT_START,
                Duration.ofSeconds(1));

        assertThatThrownBy(() -> MachineSimulation.run(plan))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("Seed 5 fails: the machine does not return", ": wait has not ended", ".park(");
    }

    private Consumer<Outcome<Applied>> command() {
        return history.begin(Step.Kind.COMMAND, "", COMMAND);
    }

    private Consumer<Outcome<Applied>> query() {
        return history.begin(Step.Kind.QUERY, "", new byte[0]);
    }

    private static Outcome<Applied> done(long index, int reply) {
        return new Outcome.Done<>(new Applied(index, new byte[] {(byte) reply}));
    }

    /** Checks the history against a log with commands at these indexes, and a model that replies with the index. */
    private Optional<String> contradictionOf(long... indexes) {
        List<Step> applied = new ArrayList<>();
        for (long index : indexes) {
            applied.add(Step.of(Step.Kind.COMMAND, "", new Origin(index, 0, 0), COMMAND));
        }
        List<Step> steps = history.withQueries(applied);
        List<Observation> model = steps.stream()
                .map(step -> new Observation(new byte[] {(byte) step.index()}, new byte[0], "", "", "", Map.of()))
                .toList();
        return history.contradiction(steps, model);
    }
}
