package io.balsa.machine.apply;

import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Knows whether this server has passed over commands for a machine that it lacks and another member has. It must then
 * take no snapshot, so that a start with the machine replays them.
 */
final class MissedCommands {
    /**
     * The most names that are remembered, because a client can send any number of them. Beyond this number, every
     * missing machine counts as one whose commands were ignored.
     */
    private static final int MOST_NAMES = 1000;

    private final Set<String> own;
    private final Set<String> passedOver = new HashSet<>();
    private Set<String> missing = Set.of();

    MissedCommands(Set<String> own) {
        this.own = own;
    }

    void note(LogEntry entry) {
        if (entry.payload() instanceof Payload.Command command && MachineAddress.isIn(command.command())) {
            String name = MachineAddress.name(command.command());
            if (!own.contains(name) && passedOver.size() < MOST_NAMES) {
                passedOver.add(name);
            }
        }
    }

    /** Sets the machines that other members have, and this server lacks. */
    void setMissingMachines(Set<String> names) {
        missing = names;
    }

    boolean areAny() {
        return !missing.isEmpty() && (passedOver.size() >= MOST_NAMES || !Collections.disjoint(missing, passedOver));
    }
}
