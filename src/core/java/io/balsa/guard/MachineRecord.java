package io.balsa.guard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers which state machines a data folder has run, and refuses others.
 *
 * <p>A typed state machine may get another class, because each version has one; the server then compares the records.
 * A program may also change the class of a byte-level state machine, because its classes may be anonymous or proxies.
 * Any other change needs the word of the operator, who edits the record.
 */
@InternalApi
public final class MachineRecord {
    public static final String KEY_VALUES = KeyValueMachine.class.getName();

    /** Stands for the class of a main state machine of which the folder has only the schemas. */
    private static final String TYPED = "a typed machine";

    /** Stands for a class of which the folder shows only that it is not the key-value store. */
    private static final String UNNAMED = "a state machine of your own";

    private final GroupFolder folder;
    private final HostedMachines machines;
    private final Optional<String> setting;
    private final MachineFiles files;

    /** The classes of the state machines that are about to run, by their names. */
    private final SortedMap<String, String> wanted = new TreeMap<>();

    private Optional<MachineEvidence> evidence = Optional.empty();
    private boolean isEvidenceRead;

    /** @param setting the key that names the main state machine for {@code bin/node.sh}; empty for a program */
    public MachineRecord(GroupFolder folder, StateMachine all, Optional<String> setting) {
        this.folder = folder;
        this.machines = HostedMachines.of(all);
        this.setting = setting;
        this.files = new MachineFiles(folder);
        for (String name : machines.names()) {
            wanted.put(
                    name.isEmpty() ? Digests.MAIN : name,
                    machines.named(name).orElseThrow().code().getClass().getName());
        }
    }

    /**
     * Checks the state machines of a main group, and changes nothing, so a start that fails leaves no folder.
     *
     * @return what records them; run it when the server has locked the folder, before they can get a command
     * @throws FolderRefusedException when the folder has run others
     */
    public static Runnable claim(Settings node, Disk disk, StateMachine all) {
        MachineRecord record = new MachineRecord(GroupFolder.of(node, node.group()), all, Optional.empty());
        record.require(Optional.empty());
        return record.mayBeSaved() ? () -> record.files.write(record.wanted, disk) : () -> {};
    }

    /**
     * Compares with the record, and changes nothing. It leaves the folder of another node to the server, which has a
     * better reason to refuse it.
     *
     * @param ranKeyValues whether a shard was set up for the key-value store; empty if that is unknown
     * @throws FolderRefusedException when a state machine is missing, or has become another one
     */
    public void require(Optional<Boolean> ranKeyValues) {
        try {
            if (folder.isOwn()) {
                compare(ranKeyValues);
            }
        } catch (FolderRefusedException other) {
            if (!folder.awaitsFirstEntry()) {
                throw other;
            }
        }
    }

    private void compare(Optional<Boolean> ranKeyValues) {
        SortedMap<String, String> recorded = files.read();
        recorded.computeIfAbsent(Digests.MAIN, main -> unrecorded(ranKeyValues));
        recorded.forEach((name, before) -> {
            if (!wanted.containsKey(name)) {
                throw new FolderRefusedException(missing(name, before));
            } else if (!wanted.get(name).equals(before) && !mayReplace(name, recorded)) {
                throw new FolderRefusedException(replaced(name, before));
            }
        });
        if (mayLackNames()) {
            evidence().ifPresent(this::requireAllOf);
        }
    }

    private String unrecorded(Optional<Boolean> ranKeyValues) {
        if (hasSchemasOf(Digests.MAIN)) {
            return TYPED;
        }
        boolean isByteLevelProgram =
                setting.isEmpty() && machine(Digests.MAIN).withSchemas().isEmpty();
        return ranKeyValues
                .or(() -> evidence().flatMap(found -> found.ranKeyValues(isByteLevelProgram)))
                .map(keyValues -> keyValues ? KEY_VALUES : UNNAMED)
                .orElse(wanted.get(Digests.MAIN));
    }

    /** Up to release 1.3, a program recorded only the main state machine of a shard, and nothing in a main group. */
    private boolean mayLackNames() {
        return !files.areComplete() && (setting.isEmpty() || !files.hasUsersFile());
    }

    private Optional<MachineEvidence> evidence() {
        if (!isEvidenceRead) {
            isEvidenceRead = true;
            evidence = MachineEvidence.in(folder);
        }
        return evidence;
    }

    private boolean mayReplace(String name, SortedMap<String, String> recorded) {
        String before = recorded.get(name);
        Optional<SchemaMachine> typed = machine(name).withSchemas();
        if (before.equals(KEY_VALUES) || wanted.get(name).equals(KEY_VALUES)) {
            return false;
        } else if (hasSchemasOf(name)) {
            return typed.isPresent();
        }
        return (setting.isEmpty() || before.equals(UNNAMED))
                && !runsUnderNewName(before, recorded)
                && typed.flatMap(now -> evidence().filter(found -> found.areForeign(name, now)))
                        .isEmpty();
    }

    private boolean runsUnderNewName(String type, SortedMap<String, String> recorded) {
        return wanted.entrySet().stream()
                .anyMatch(now -> now.getValue().equals(type)
                        && !type.equals(recorded.get(now.getKey()))
                        && !isNumbered(machine(now.getKey()).code().getClass()));
    }

    /** The name of such a class may belong to another one after the next build or start. */
    private static boolean isNumbered(Class<?> type) {
        return type.isAnonymousClass() || type.isLocalClass() || type.isHidden() || Proxy.isProxyClass(type);
    }

    private HostedMachine machine(String name) {
        return machines.named(name.equals(Digests.MAIN) ? "" : name).orElseThrow();
    }

    private boolean hasSchemasOf(String name) {
        return new ReplicaFiles(folder.readOnly()).schemas().stream().anyMatch(line -> line.startsWith(name + " "));
    }

    private void requireAllOf(MachineEvidence found) {
        boolean areUsersKnown = !folder.isShard() && files.hasUsersFile();
        for (String name : found.names()) {
            if (!wanted.containsKey(name) && (!areUsersKnown || MachineFiles.isBuiltIn(name))) {
                throw new FolderRefusedException("this data folder has data for the machine " + name + ", which the"
                        + " node lacks. " + wayToAdd(name, "CLASS") + "; nothing is lost. Only if no node has ever run"
                        + " it, and a client has misspelt the name, create the empty file " + files.rest());
            }
        }
    }

    private String missing(String name, String before) {
        return "this data folder has run the machine " + name + ", which the node lacks. " + wayToAdd(name, before)
                + "; nothing is lost. To give its data up, delete its line in " + files.fileOf(name)
                + ". Once a snapshot has its state, keep the name, for a version that discards that state";
    }

    private String wayToAdd(String name, String type) {
        if (MachineFiles.isBuiltIn(name)) {
            return "Give the node CoordinationMachines.beside(machine)";
        }
        return "Put raft.machines." + name + " = \"" + type + "\" back"
                + (setting.isEmpty() ? ", or pass it in NamedMachines if the program creates its state machines" : "");
    }

    private String replaced(String name, String before) {
        boolean isMain = name.equals(Digests.MAIN);
        String now = wanted.get(name);
        String source = setting.map(key -> (isMain ? key : "raft.machines." + name) + " now names ")
                .orElse("the program now starts ");
        return "this data folder has run " + shown(before) + " as " + (isMain ? "its main machine" : name) + ", and "
                + source + shown(now) + ". " + wayBack(isMain, before) + "; nothing is lost. "
                + (folder.isShard()
                        ? "Declare a new set for a new machine"
                        : "Add a new machine under a new name, or begin with an empty folder")
                + ". Only if the new class has run this folder before, or reads all its commands and snapshots, let "
                + files.fileOf(name) + " have the line \"" + name + " " + now + "\"";
    }

    private String wayBack(boolean isMain, String before) {
        if (setting.isEmpty()) {
            return "Start the node with the old one";
        } else if (folder.isShard()) {
            return "Set it to " + (List.of(TYPED, UNNAMED).contains(before) ? "that class" : "\"" + before + "\"");
        }
        return isMain && before.equals(KEY_VALUES) ? "Remove that setting" : "Put the old setting back";
    }

    private static String shown(String type) {
        return type.equals(KEY_VALUES) ? "the key-value store" : type;
    }

    /**
     * Records the state machines in a folder that no server has open, before any of them can get a command.
     *
     * @throws FolderRefusedException when another process uses the folder
     */
    public void save() {
        if (mayBeSaved()) {
            files.lockAndWrite(wanted);
        }
    }

    /** A folder whose evidence could not be read gets no record, so that it is judged after its repair. */
    private boolean mayBeSaved() {
        return !folder.hasData()
                || (folder.isOwn() && (!mayLackNames() || evidence().isPresent()));
    }
}
