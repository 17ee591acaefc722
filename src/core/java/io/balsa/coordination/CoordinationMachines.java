package io.balsa.coordination;

import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.LockMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;

/** The state machines that {@link Coordination} uses. Every node of the cluster must have them. */
public final class CoordinationMachines {
    /** The name of the machine for locks, semaphores and elections. */
    public static final String LOCKS = Context.LOCKS;

    /** The name of the machine for counters and maps. */
    public static final String KEYS = Context.KEYS;

    private CoordinationMachines() {}

    /**
     * Adds the machines to that of a program. {@link io.balsa.Raft#start} does it by itself; a program that spawns
     * {@link io.balsa.role.RaftNode} calls this.
     *
     * @param main the program's machine. If it is a {@link KeyValueMachine}, the maps are in it
     */
    public static NamedMachines beside(StateMachine main) {
        NamedMachines machines = NamedMachines.of(main);
        StateMachine keys = machines.main() instanceof KeyValueMachine own ? own : new KeyValueMachine();
        return machines.with(LOCKS, new LockMachine()).with(KEYS, keys);
    }
}
