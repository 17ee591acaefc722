package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.Bank;
import io.balsa.machine.NamedMachines;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A simulation plays the effects of a typed machine with all its replays, and explains the mistakes in them. {@code
 * -Dsimulation.seeds=N} plays N seeds of each sound machine.
 */
@Tag("slow-4")
final class EffectSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 2);

    record Remind() implements Command<Long> {}

    record Wait() implements Command<Long> {}

    record Forget(long index) implements Command<Void> {}

    record Due() {}

    record Reminded(String id) {}

    record Count(long value) {}

    /** Gives the event of a timer of one day a random id. */
    static final class RandomReminders extends TypedDiskMachine {
        @Override
        protected DiskHandlers handlers() {
            return newHandlers()
                    .onCommandWithEffect(
                            Remind.class,
                            (store, remind, origin) -> Effect.reply(0L)
                                    .thenStartTimer("at-" + origin.index(), new Due(), Duration.ofDays(1)))
                    .onTimer(
                            Due.class,
                            (store, due, origin) -> Effect.none()
                                    .thenEmit(new Reminded(UUID.randomUUID().toString())))
                    .emits(Reminded.class);
        }
    }

    /** Declares no effect, and lets a command wait until the count is positive. */
    static class Gate extends TypedMachine<Count> {
        @Override
        protected Count emptyState() {
            return new Count(0);
        }

        @Override
        protected Handlers<Count> handlers() {
            return newHandlers()
                    .onCommand(
                            Remind.class,
                            (count, remind) -> Effect.persist(new Count(count.value() + 1))
                                    .thenUnstash("gate")
                                    .thenReply(count.value()))
                    .onCommand(Wait.class, (count, wait, origin) -> await(count, origin.index()))
                    .onCommand(Forget.class, (count, forget) -> Effect.none());
        }

        Effect<Count, Long> await(Count count, long index) {
            return count.value() == 0
                    ? Effect.stash("gate", Duration.ofHours(1), -1L)
                    : Effect.persist(new Count(count.value() - 1)).thenReply(index);
        }
    }

    /** Keeps in a field which command has run last, and fails when one runs after a later one. */
    static final class OrderedGate extends Gate {
        private long newest;

        @Override
        Effect<Count, Long> await(Count count, long index) {
            if (index < newest) {
                throw new IllegalStateException("out of order");
            }
            newest = index;
            return super.await(count, index);
        }
    }

    @Test
    void aSoundMachineOnTheHeapPassesAnUpgradeOfItsTimers() {
        passes(Simulation.of(() -> new Depot.OnHeap(3))
                .upgradeFrom(() -> new Depot.OnHeap(2))
                .commands(Depot::command)
                .queries(Depot::query));
    }

    @Test
    void aSoundMachineOnDiskGetsItsFirstEffectsBesideAnother() {
        passes(Simulation.of(() -> NamedMachines.of(new Bank()).with("depot", new Depot.OnDisk(2)))
                .upgradeFrom(() -> NamedMachines.of(new Bank()).with("depot", new Depot.OnDisk(1)))
                .commands("depot", Depot::command));
    }

    private static void passes(Simulation<?> simulation) {
        Simulation.Report report = simulation.seeds(SEEDS).run();

        assertThat(List.of(report.waiters(), report.events())).allMatch(count -> count > 0);
    }

    @Test
    void aGeneratorSeesTheRepliesToStashedCommands() {
        Simulation.Report report = Simulation.of(Gate::new)
                .seeds(SEEDS)
                .commands(random -> new Wait())
                .commands(random -> new Remind())
                .onReply(Wait.class, (wait, index, random) -> Optional.of(new Forget(index)))
                .onReply(Forget.class, (forget, nothing, random) -> Optional.of(new Wait()))
                .run();

        assertThat(report.waiters()).isPositive();
        assertThat(report.timers() + report.events()).isZero();
    }

    @Test
    void aGeneratorThatNeverMakesACommandFails() {
        Simulation<Gate> unused = Simulation.of(Gate::new)
                .commands(random -> new Remind())
                .onReply(Wait.class, (wait, index, random) -> Optional.of(new Forget(index)))
                .seeds(1);

        assertThatThrownBy(unused::run).hasMessageContainingAll("No reply to a ", "$Wait has led to a command");
    }

    @Test
    void aRandomValueInTheEventOfALongTimerIsNamed() {
        assertThatThrownBy(Simulation.of(RandomReminders::new).commands(random -> new Remind())::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("two machines in one JVM differ", "Steps (2 of", "Remind[] (session ")
                .hasMessageContainingAll("\n  event 1\n", "Reminded {\"id\":", "calls UUID.randomUUID");
    }

    @Test
    void aFailureOfAStashedCommandIsShrunkToItsWaitersAndTheirCause() {
        assertThatThrownBy(Simulation.of(OrderedGate::new)
                        .commands(random -> new Wait())
                        .commands(random -> new Remind())::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("throws an exception", "Steps (3 of", "out of order", "Wait[] (session ");
    }
}
