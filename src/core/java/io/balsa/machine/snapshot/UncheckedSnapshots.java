package io.balsa.machine.snapshot;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SchemaMachine;
import java.util.Optional;

/**
 * Finds the state machines whose snapshots nothing checks. A start prefers a snapshot to the log, so an incomplete one
 * destroys the state. Only the size of the log, an operator, or a member that needs a refill may cause such a snapshot.
 *
 * <p>Balsa's own state machines and state on disk count as checked, and so does a typed state that is read back.
 */
@InternalApi
public final class UncheckedSnapshots {
    public static final String WAY_OUT =
            "test that its snapshots restore the whole state, and set raft.snapshot.restores-whole-state = on";

    private UncheckedSnapshots() {}

    /** Says of the first such state machine why it is not checked. Any thread may call this. */
    public static Optional<String> firstIn(HostedMachines machines) {
        return machines.all().stream()
                .filter(machine -> !isChecked(machine))
                .findFirst()
                .map(UncheckedSnapshots::describe);
    }

    private static boolean isChecked(HostedMachine machine) {
        return machine.isBuiltIn()
                || machine.stored().isPresent()
                || machine.withSchemas()
                        .filter(SchemaMachine::hasRoomToReadBack)
                        .isPresent();
    }

    private static String describe(HostedMachine machine) {
        String name = machine.code().getClass().getName();
        return machine.withSchemas().isPresent()
                ? "the heap has no room to check a snapshot of the state machine " + name
                : "Balsa cannot check the snapshots of the state machine " + name;
    }
}
