package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.example.Counter;
import io.balsa.example.Tickets;
import io.balsa.kv.KeyValueMachine;
import org.junit.jupiter.api.Test;

/** Other threads run an applier only if it has no state machine of a user. */
final class BuiltInMachinesTest {
    private static boolean areBuiltIn(StateMachine machine) {
        return HostedMachines.of(machine).areAllBuiltIn();
    }

    @Test
    void theStoreAndTheLocksAre() {
        assertThat(areBuiltIn(new KeyValueMachine())).isTrue();
        assertThat(areBuiltIn(CoordinationMachines.beside(new KeyValueMachine())))
                .isTrue();
    }

    @Test
    void oneStateMachineOfAUserIsEnoughToKeepTheAppliersThread() {
        assertThat(areBuiltIn(new Counter())).isFalse();
        assertThat(areBuiltIn(CoordinationMachines.beside(new Tickets()))).isFalse();
        assertThat(areBuiltIn(CoordinationMachines.beside(new KeyValueMachine()).with("count", new Counter())))
                .isFalse();
    }
}
