package io.balsa.pekko;

import io.balsa.machine.StateMachine;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.pekko.actor.setup.Setup;

/**
 * Gives the extension a state machine that {@code raft.state-machine} cannot create. Pass it to {@code
 * ActorSystem.create} in an {@link org.apache.pekko.actor.setup.ActorSystemSetup}.
 */
public final class BalsaSetup extends Setup {
    private final Supplier<? extends StateMachine> machine;

    private BalsaSetup(Supplier<? extends StateMachine> machine) {
        this.machine = Objects.requireNonNull(machine, "machine");
    }

    /**
     * @param machine creates a state machine with nothing applied to it. It is not called when the process is only a
     *     client, or when the actor system takes over a running node
     */
    public static BalsaSetup create(Supplier<? extends StateMachine> machine) {
        return new BalsaSetup(machine);
    }

    StateMachine createMachine() {
        return machine.get();
    }
}
