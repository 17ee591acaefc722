package io.balsa.sim.replay;

import io.balsa.InternalApi;
import io.balsa.machine.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One release of the user's program: what makes its machine, and what must hold in that machine.
 *
 * @param allowedReads the names of the reads that the user calls harmless, and of classes and packages that make such
 */
@InternalApi
public record Code<M extends StateMachine>(
        Supplier<? extends M> factory, List<Invariant<M>> invariants, List<String> allowedReads) {

    /** A condition that must hold after each step. */
    @InternalApi
    public record Invariant<M>(String name, Predicate<? super M> condition) {}

    public static Code<StateMachine> withoutInvariants(Supplier<? extends StateMachine> factory) {
        return new Code<>(factory, List.of(), List.of());
    }

    public M newMachine() {
        return Objects.requireNonNull(factory.get(), "the factory has returned null instead of a new machine");
    }

    /** @param detailed whether its observations have fields */
    MachineCopy newReplica(boolean detailed) {
        M machine = newMachine();
        return new MachineCopy(machine, () -> firstBroken(machine), detailed);
    }

    private String firstBroken(M machine) {
        return invariants.stream()
                .map(invariant -> problem(invariant, machine))
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .orElse("");
    }

    private String problem(Invariant<M> invariant, M machine) {
        try {
            return invariant.condition().test(machine) ? "" : invariant.name() + " does not hold";
        } catch (AssertionError | RuntimeException failure) {
            return invariant.name() + " throws " + StackText.of(failure);
        }
    }
}
