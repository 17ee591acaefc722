package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.MachineAddress;
import io.balsa.model.OwnKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Several state machines that share one group, with its log and its snapshots:
 *
 * <pre>{@code
 * Raft raft = Raft.start(config, NamedMachines.of(new Orders()).with("stock", new Stock()));
 * raft.submit(order);                   // to the main machine
 * raft.machine("stock").submit(parcel);
 * }</pre>
 *
 * <p>All nodes must have the same state machines under the same names. Add a new one on all nodes before the first
 * command is sent to it. A node cannot restore the snapshot of another one that has more state machines: it exits with
 * an error until it is started with all of them. A data folder records its state machines, and refuses a start without
 * one. Once a snapshot has the state of one, keep its name, for a version that empties the state.
 *
 * <p>Commands wait while a snapshot is written, unless all state machines are {@link Freezable}.
 */
public class NamedMachines implements SessionMachine, Watchable, HostAware {
    private final HostedMachines members;

    /** Those of the machines that depend on log time or sessions. The host asks them before each command. */
    private final SessionMachine[] sessionMachines;

    private NamedMachines(HostedMachines members) {
        this.members = members;
        this.sessionMachines = members.all(HostedMachine::timed).toArray(SessionMachine[]::new);
    }

    /** Machines that can all be frozen. */
    private static final class Freezing extends NamedMachines implements Freezable {
        private Freezing(HostedMachines members) {
            super(members);
        }

        @Override
        public Consumer<OutputStream> freeze() {
            return SnapshotOutput.unchecked(
                    members().join(machine -> machine.freezable().orElseThrow().freeze()::accept));
        }
    }

    /**
     * Creates a group with one state machine, which gets all commands without a name.
     *
     * @return the state machine itself if it is already a group
     */
    public static NamedMachines of(StateMachine main) {
        return HostedMachine.as(main, NamedMachines.class).orElseGet(() -> create(HostedMachines.of(main)));
    }

    /**
     * Returns the same group with one more state machine. The main state machine may also get a name.
     *
     * @param name 1 to 63 lowercase letters, digits, dots and hyphens
     * @throws IllegalArgumentException when the name is taken, or is invalid
     */
    public NamedMachines with(String name, StateMachine machine) {
        return create(members.with(name, machine));
    }

    private static NamedMachines create(HostedMachines members) {
        return members.all().stream().allMatch(machine -> machine.freezable().isPresent())
                ? new Freezing(members)
                : new NamedMachines(members);
    }

    final HostedMachines members() {
        return members;
    }

    /** Returns the state machine for commands without a name. */
    public StateMachine main() {
        return members.main().code();
    }

    @Override
    public void formatLevel(int level, long index) {
        members.use(new Rules(level));
        members.all().forEach(machine -> machine.aware().formatLevel(level, index));
    }

    @Override
    public void generation(long generation, long index) {
        members.all().forEach(machine -> machine.aware().generation(generation, index));
    }

    @InternalApi
    @Override
    public void ownKeys(Optional<OwnKeys> keys) {
        members.all().forEach(machine -> machine.aware().ownKeys(keys));
    }

    @Override
    public void newestIndex(long index) {
        for (HostedMachine machine : members.all()) {
            machine.aware().newestIndex(index);
        }
    }

    @Override
    public void queryTime(long logTime) {
        for (HostedMachine machine : members.all()) {
            machine.aware().queryTime(logTime);
        }
    }

    @Override
    public byte[] apply(Origin origin, byte[] command) {
        return members.apply(origin.index(), origin.time(), origin.session(), command);
    }

    @Override
    public byte[] query(byte[] query) {
        HostedMachine machine = members.machineFor(query);
        return machine == null ? MachineAddress.unknown() : machine.code().query(members.contentOf(query));
    }

    @Override
    public BooleanSupplier readyFor(byte[] query) {
        Optional<Watchable> machine = members.abilityFor(query, HostedMachine::watchable);
        return machine.isPresent() ? machine.get().readyFor(members.contentOf(query)) : () -> true;
    }

    @Override
    public void sessionEnded(Origin origin) {
        for (SessionMachine machine : sessionMachines) {
            machine.sessionEnded(origin);
        }
    }

    @Override
    public boolean isHolder(long session) {
        for (SessionMachine machine : sessionMachines) {
            if (machine.isHolder(session)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long nextExpiry() {
        long next = NEVER;
        for (SessionMachine machine : sessionMachines) {
            next = Math.min(next, machine.nextExpiry());
        }
        return next;
    }

    @Override
    public void expire(Origin origin) {
        for (SessionMachine machine : sessionMachines) {
            if (origin.time() >= machine.nextExpiry()) {
                machine.expire(origin);
            }
        }
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        members.join(machine -> machine.code()::snapshot).write(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        members.restore(in, machine -> machine.code()::restore);
    }
}
