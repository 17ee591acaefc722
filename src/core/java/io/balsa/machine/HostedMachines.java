package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.Urgency;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.SnapshotPart;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The machines of one server by their names. A machine with several names is one {@link HostedMachine}. */
@InternalApi
public final class HostedMachines {
    static final String MAIN = "";

    private final HostedMachine main;
    private final Map<String, HostedMachine> byName;
    private final List<HostedMachine> distinct;
    /** Whether commands and snapshots may name a machine. */
    private boolean named;

    HostedMachines(Map<String, HostedMachine> byName) {
        Set<HostedMachine> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        this.main = byName.get(MAIN);
        this.byName = byName;
        this.distinct = byName.values().stream().filter(seen::add).toList();
    }

    /** Returns the machines of a {@link NamedMachines}, or any other machine alone. */
    public static HostedMachines of(StateMachine machine) {
        return HostedMachine.of(machine).members();
    }

    HostedMachines with(String name, StateMachine machine) {
        HostedMachine hosted = distinct.stream()
                .filter(known -> known.code() == machine)
                .findFirst()
                .orElseGet(() -> HostedMachine.of(machine));
        Map<String, HostedMachine> more = new TreeMap<>(byName);
        if (more.putIfAbsent(MachineAddress.check(name), hosted) != null) {
            throw new IllegalArgumentException("there are two machines called \"" + name + "\"");
        }
        return new HostedMachines(more);
    }

    void use(Rules rules) {
        named = rules.hasNamedMachines();
    }

    /** Returns whether a command or a query begins with the name of its machine. */
    public boolean hasName(byte[] command) {
        return named && MachineAddress.isIn(command);
    }

    /** Returns the machine that gets a command or a query; null if there is none of its name. */
    public HostedMachine machineFor(byte[] command) {
        return hasName(command) ? byName.get(MachineAddress.name(command)) : main;
    }

    /** Returns an ability of the machine that gets a command or a query; empty also if there is no such machine. */
    public <T> Optional<T> abilityFor(byte[] command, Function<HostedMachine, Optional<T>> ability) {
        HostedMachine machine = machineFor(command);
        return machine == null ? Optional.empty() : ability.apply(machine);
    }

    /** Returns a command or a query as its machine gets it. */
    public byte[] contentOf(byte[] command) {
        return hasName(command) ? MachineAddress.content(command) : command;
    }

    public HostedMachine main() {
        return main;
    }

    /** Returns the machine of a name; the main one has the empty name. */
    public Optional<HostedMachine> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns all names of the machine that has this name; none if there is no such machine. */
    public List<String> aliasesOf(String name) {
        return named(name).stream()
                .flatMap(machine ->
                        names().stream().filter(other -> byName.get(other).code() == machine.code()))
                .toList();
    }

    /** Returns each machine once. */
    public List<HostedMachine> all() {
        return distinct;
    }

    /** Returns whether there are only the key-value store and the locks, so that no code of a user runs. */
    public boolean areAllBuiltIn() {
        return distinct.stream().allMatch(HostedMachine::isBuiltIn);
    }

    /** Returns each machine that has an ability once. */
    public <T> List<T> all(Function<HostedMachine, Optional<T>> ability) {
        return distinct.stream().map(ability).flatMap(Optional::stream).toList();
    }

    /** Returns all names, with the empty one of the main machine. */
    public Set<String> names() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    /** Returns what recognizes the renewals of sessions, and the urgent commands of the named machines. */
    public Urgency urgency() {
        Urgency urgency = Urgency.OF_SESSIONS;
        for (String name : namesWithoutMain()) {
            urgency = urgency.with(name, byName.get(name).aware().urgentCommandPrefixes());
        }
        return urgency;
    }

    private List<String> namesWithoutMain() {
        return byName.keySet().stream().filter(name -> !name.equals(MAIN)).toList();
    }

    /** Returns the machines by the names that snapshots have for them. The main machine has only the empty one. */
    public Map<String, HostedMachine> sections() {
        Map<String, HostedMachine> sections = new TreeMap<>(byName);
        sections.values().removeIf(machine -> machine.code() == main.code());
        sections.put(MAIN, main);
        return sections;
    }

    /** Returns each {@link Versioned} machine once, by the name that the log has for its version. */
    public Map<String, HostedMachine> versioned() {
        Map<String, HostedMachine> versioned = new TreeMap<>();
        sections().forEach((name, machine) -> {
            if (machine.versioned().isPresent()
                    && versioned.values().stream().noneMatch(other -> other.code() == machine.code())) {
                versioned.put(name.equals(MAIN) ? Digests.MAIN : name, machine);
            }
        });
        return versioned;
    }

    /** Returns the snapshot that has one part of each machine, in the format of the present level. */
    SnapshotPart join(Function<HostedMachine, SnapshotPart> parts) {
        Map<String, SnapshotPart> contents = new TreeMap<>();
        sections().forEach((name, machine) -> contents.put(name, parts.apply(machine)));
        return named ? out -> SectionFile.write(contents, out) : contents.get(MAIN);
    }

    /** @param readers says how a machine reads its part of the snapshot */
    public void restore(InputStream in, Function<HostedMachine, SnapshotPart.Reader> readers) throws IOException {
        if (named) {
            Map<String, HostedMachine> sections = sections();
            SectionFile.read(in, name -> {
                HostedMachine machine = sections.get(name);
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

    /** Reads a snapshot with named machines to its end, and returns the names of its {@link #sections}. */
    public static List<String> sectionsIn(InputStream snapshot) throws IOException {
        List<String> names = new ArrayList<>();
        SectionFile.read(snapshot, name -> {
            names.add(name);
            return content -> content.transferTo(OutputStream.nullOutputStream());
        });
        return names;
    }

    /** Gives a command to the machine that it names. */
    byte[] apply(long index, long time, long session, byte[] command) {
        HostedMachine machine = machineFor(command);
        return machine == null ? MachineAddress.unknown() : machine.apply(index, time, session, contentOf(command));
    }
}
