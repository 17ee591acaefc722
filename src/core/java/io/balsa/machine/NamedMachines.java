package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.FormatLevel;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.SnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Several state machines that share one group, with its log and its snapshots:
 *
 * <pre>{@code
 * Raft raft = Raft.start(config, NamedMachines.of(new Orders()).with("stock", new Stock()));
 * raft.submit(order);                   // to the main machine
 * raft.machine("stock").submit(parcel);
 * }</pre>
 *
 * <p>All nodes must have the same machines under the same names. Add a new one on all nodes before the first command is
 * sent to it. A node can't restore the snapshot of another one that has more machines: it ends with an error until it
 * is started with all of them. So a machine can't be left out later, even if it was never used.
 *
 * <p>Commands wait while a snapshot is written, unless all machines are {@link Freezable}.
 */
public class NamedMachines implements SessionMachine, Watchable, FormatLevelAware, NewestIndexAware, GenerationAware {
    private static final String MAIN = "";

    private final StateMachine main;
    private final Map<String, StateMachine> byName;
    private final List<StateMachine> distinct;

    /** Those of the machines that depend on log time or sessions. The host asks them before each command. */
    private final SessionMachine[] sessionMachines;

    private int formatLevel = FormatLevel.FIRST;

    private NamedMachines(Map<String, StateMachine> byName) {
        this.main = byName.get(MAIN);
        this.byName = byName;
        this.distinct = distinct(byName.values());
        this.sessionMachines = distinct.stream()
                .filter(SessionMachine.class::isInstance)
                .map(SessionMachine.class::cast)
                .toArray(SessionMachine[]::new);
    }

    /** Machines that can all be frozen. */
    private static final class Freezing extends NamedMachines implements Freezable {
        private Freezing(Map<String, StateMachine> byName) {
            super(byName);
        }

        @Override
        public Consumer<OutputStream> freeze() {
            Map<String, SnapshotPart> frozen = new TreeMap<>();
            sections().forEach((name, machine) -> frozen.put(name, ((Freezable) machine).freeze()::accept));
            boolean named = isNamed();
            return out -> {
                try {
                    write(named, frozen, out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            };
        }
    }

    /**
     * Creates a group with one machine, which gets all commands without a name.
     *
     * @return the machine itself if it is a group already
     */
    public static NamedMachines of(StateMachine main) {
        return main instanceof NamedMachines group ? group : create(Map.of(MAIN, main));
    }

    /**
     * Returns the same group with one more machine. The main machine may also get a name.
     *
     * @param name 1 to 63 lower case letters, digits, points and hyphens
     * @throws IllegalArgumentException when the name is taken, or is no such name
     */
    public NamedMachines with(String name, StateMachine machine) {
        Map<String, StateMachine> more = new TreeMap<>(byName);
        if (more.putIfAbsent(MachineAddress.check(name), machine) != null) {
            throw new IllegalArgumentException("there are two machines called \"" + name + "\"");
        }
        return create(more);
    }

    private static NamedMachines create(Map<String, StateMachine> byName) {
        return byName.values().stream().allMatch(Freezable.class::isInstance)
                ? new Freezing(byName)
                : new NamedMachines(byName);
    }

    /** Returns the machine for commands without a name. */
    public StateMachine main() {
        return main;
    }

    @Override
    public void formatLevel(int level, long index) {
        formatLevel = level;
        for (StateMachine machine : distinct) {
            if (machine instanceof FormatLevelAware aware) {
                aware.formatLevel(level, index);
            }
        }
    }

    @Override
    public void generation(long generation, long index) {
        for (StateMachine machine : distinct) {
            if (machine instanceof GenerationAware aware) {
                aware.generation(generation, index);
            }
        }
    }

    @Override
    public void newestIndex(long index) {
        for (StateMachine machine : distinct) {
            if (machine instanceof NewestIndexAware aware) {
                aware.newestIndex(index);
            }
        }
    }

    @Override
    public byte[] apply(Origin origin, byte[] command) {
        StateMachine machine = machineFor(command);
        return machine == null ? MachineAddress.unknown() : apply(machine, origin, contentOf(command));
    }

    /** Returns the machine that gets a command; null if there is none of its name. */
    final StateMachine machineFor(byte[] command) {
        return isNamed() && MachineAddress.isIn(command) ? byName.get(MachineAddress.name(command)) : main;
    }

    /** Returns a command as its machine gets it. */
    final byte[] contentOf(byte[] command) {
        return isNamed() && MachineAddress.isIn(command) ? MachineAddress.content(command) : command;
    }

    /** Returns the machines of a type, each once. */
    @InternalApi
    public final <T> List<T> all(Class<T> type) {
        return distinct.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private static byte[] apply(StateMachine machine, Origin origin, byte[] command) {
        return machine instanceof SessionMachine timed
                ? timed.apply(origin, command)
                : machine.apply(origin.index(), command);
    }

    @Override
    public byte[] query(byte[] query) {
        if (!isNamed() || !MachineAddress.isIn(query)) {
            return main.query(query);
        }
        StateMachine machine = byName.get(MachineAddress.name(query));
        return machine == null ? MachineAddress.unknown() : machine.query(MachineAddress.content(query));
    }

    @Override
    public BooleanSupplier readyFor(byte[] query) {
        boolean named = isNamed() && MachineAddress.isIn(query);
        StateMachine machine = named ? byName.get(MachineAddress.name(query)) : main;
        return machine instanceof Watchable watchable
                ? watchable.readyFor(named ? MachineAddress.content(query) : query)
                : () -> true;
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

    /**
     * Writes the state of the main machine alone below {@link FormatLevel#THIRD}, because older versions know no other.
     * The other machines have no state then.
     */
    @Override
    public void snapshot(OutputStream out) throws IOException {
        Map<String, SnapshotPart> contents = new TreeMap<>();
        sections().forEach((name, machine) -> contents.put(name, machine::snapshot));
        write(isNamed(), contents, out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        restore(in, machine -> machine::restore);
    }

    /** @param readers says how a machine reads its state */
    final void restore(InputStream in, Function<StateMachine, SnapshotPart.Reader> readers) throws IOException {
        if (isNamed()) {
            Map<String, StateMachine> sections = sections();
            SectionFile.read(in, name -> {
                StateMachine machine = sections.get(name);
                if (machine == null) {
                    throw new IOException("the snapshot has the state of a machine called \"" + name
                            + "\", which this node does not have: start it with the same machines as the others");
                }
                return readers.apply(machine);
            });
        } else {
            readers.apply(main).read(in);
        }
    }

    /** Returns whether commands and snapshots may name a machine. */
    final boolean isNamed() {
        return formatLevel >= FormatLevel.THIRD;
    }

    /** Returns all names, with the empty one of the main machine. */
    @InternalApi
    public final Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /** Returns each machine once, by the name that snapshots have for it. */
    @InternalApi
    public final Map<String, StateMachine> sections() {
        Map<String, StateMachine> sections = new TreeMap<>(byName);
        sections.values().removeIf(machine -> machine == main);
        sections.put(MAIN, main);
        return sections;
    }

    /** Returns each {@link Versioned} machine once, by the name that the log has for its version. */
    final Map<String, Versioned> versioned() {
        Map<String, Versioned> versioned = new TreeMap<>();
        sections().forEach((name, machine) -> {
            if (machine instanceof Versioned one && versioned.values().stream().noneMatch(other -> other == one)) {
                versioned.put(name.equals(MAIN) ? Digests.MAIN : name, one);
            }
        });
        return versioned;
    }

    static void write(boolean named, Map<String, SnapshotPart> contents, OutputStream out) throws IOException {
        if (named) {
            SectionFile.write(contents, out);
        } else {
            contents.get(MAIN).write(out);
        }
    }

    private static List<StateMachine> distinct(Collection<StateMachine> machines) {
        Set<StateMachine> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<StateMachine> distinct = new ArrayList<>();
        for (StateMachine machine : machines) {
            if (seen.add(machine)) {
                distinct.add(machine);
            }
        }
        return distinct;
    }
}
