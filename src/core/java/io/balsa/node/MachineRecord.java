package io.balsa.node;

import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.MalformedException;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.FormatLevel;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers which machines a data folder has run, and refuses settings with which its log would be replayed into
 * other ones. A main group that has run only the key-value store has no record.
 *
 * <p>A typed machine may get another class, because each version has one; the server then compares the records. Any
 * other change of a class needs the word of the operator, who edits the file.
 */
final class MachineRecord {
    static final String KEY_VALUES = KeyValueMachine.class.getName();

    /** Stands for the class of a main machine that a program has run, and of which the folder has only the schemas. */
    private static final String TYPED = "a typed machine";

    /** Stands for the class in a shard of version 1.1, which has recorded only that it is not the key-value store. */
    private static final String UNNAMED = "a state machine of your own";

    private final GroupFolder folder;
    private final String mainKey;
    private final SortedMap<String, String> wanted;
    private final HostedMachines machines;
    private final FileDisk disk;
    private final ReplicaFiles files;

    /** @param classes those that the settings name, by the names of their machines */
    MachineRecord(GroupFolder folder, SortedMap<String, MachineClass> classes, HostedMachines machines) {
        this.folder = folder;
        this.mainKey = classes.get(Digests.MAIN).key();
        this.wanted = new TreeMap<>();
        classes.forEach((name, type) -> wanted.put(name, type.name()));
        this.machines = machines;
        this.disk = new FileDisk(folder.path());
        this.files = new ReplicaFiles(folder.readOnly());
    }

    /**
     * Compares with the record.
     *
     * @param ranKeyValues whether a folder without a record has run the key-value store; empty if that is unknown
     * @param ofProgram whether a program has passed the machine, which may then change its class
     * @throws FolderRefusedException when a machine is missing, or has become another one
     */
    void require(Optional<Boolean> ranKeyValues, boolean ofProgram) {
        SortedMap<String, String> recorded = recorded();
        String now = wanted.get(Digests.MAIN);
        String before = recorded.computeIfAbsent(Digests.MAIN, main -> unrecorded(ranKeyValues));
        if ((ofProgram || before.equals(UNNAMED)) && !before.equals(KEY_VALUES) && !now.equals(KEY_VALUES)) {
            recorded.remove(Digests.MAIN);
        }
        recorded.forEach(this::require);
    }

    private String unrecorded(Optional<Boolean> ranKeyValues) {
        if (hasSchemasOf(Digests.MAIN)) {
            return TYPED;
        }
        return ranKeyValues
                .or(this::hasKeyValueData)
                .map(keyValues -> keyValues ? KEY_VALUES : UNNAMED)
                .orElse(wanted.get(Digests.MAIN));
    }

    /** The backup of a shard of version 1.1 names no machine. Its snapshot tells, or else its commands may. */
    private Optional<Boolean> hasKeyValueData() {
        Set<Boolean> kinds = new HashSet<>();
        try (FolderCheck log = FolderCheck.of(folder.readOnly())) {
            if (log.snapshot()
                    .filter(found -> found.members().formatLevel() >= FormatLevel.THIRD)
                    .isPresent()) {
                log.readMachines(snapshot -> kinds.add(MachineCodes.isOfKeyValues(snapshot)));
                return kinds.stream().findFirst();
            }
            log.forEach(1, Long.MAX_VALUE, entry -> {
                if (entry.payload() instanceof Payload.Command one && !MachineAddress.isIn(one.command())) {
                    kinds.add(isKeyValueCommand(one.command()));
                }
            });
        }
        return kinds.size() == 1 ? kinds.stream().findFirst() : Optional.empty();
    }

    private static boolean isKeyValueCommand(byte[] command) {
        try {
            KvCommand unused = KvCommand.decode(command);
            return true;
        } catch (MalformedException other) {
            return false;
        }
    }

    private SortedMap<String, String> recorded() {
        SortedMap<String, String> recorded = new TreeMap<>();
        for (String line : files.machines()) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length == 2) {
                recorded.put(words[0], words[1]);
            } else if (!line.isBlank()) {
                throw new FolderRefusedException(file() + " has the line \"" + line + "\": write the name of a"
                        + " machine and its class, as in \"" + Digests.MAIN + " com.shop.Stock\"");
            }
        }
        return recorded;
    }

    private void require(String name, String before) {
        String now = wanted.get(name);
        if (now == null) {
            throw new FolderRefusedException("this data folder has run the machine " + name + ", and the settings lack"
                    + " it. Put raft.machines." + name + " = \"" + before + "\" back; nothing is lost. A machine cannot"
                    + " be removed or renamed once it has had a command or a snapshot. If it has had neither, delete"
                    + " its line in " + file());
        }
        boolean isTyped = Optional.ofNullable(machines.versioned().get(name))
                .flatMap(HostedMachine::withSchemas)
                .isPresent();
        if (!now.equals(before) && !(isTyped && hasSchemasOf(name))) {
            throw new FolderRefusedException(replaced(name, before, now));
        }
    }

    private String replaced(String name, String before, String now) {
        boolean isMain = name.equals(Digests.MAIN);

        return "this data folder has run " + shown(before) + " as "
                + (isMain ? "its main machine, and " + mainKey : name + ", and raft.machines." + name)
                + " now names " + shown(now) + ". " + wayBack(isMain, before) + "; nothing is lost. "
                + (folder.isShard()
                        ? "Declare a new set for a new machine"
                        : "Add a new machine under a new name in raft.machines, or begin with an empty folder")
                + ". Only if the new class has run this folder"
                + " before, or reads all its commands and snapshots, let " + file() + " have the line \"" + name + " "
                + now + "\"";
    }

    private String wayBack(boolean isMain, String before) {
        if (folder.isShard()) {
            return "Set it to " + (List.of(TYPED, UNNAMED).contains(before) ? "that class" : "\"" + before + "\"");
        }
        return isMain && before.equals(KEY_VALUES)
                ? "Remove that setting, also if it is called raft.extension.state-machine, which bin/node.sh ignored up"
                        + " to version 1.0"
                : "Put the old setting back";
    }

    private static String shown(String type) {
        return type.equals(KEY_VALUES) ? "the key-value store" : type;
    }

    private boolean hasSchemasOf(String name) {
        return files.schemas().stream().anyMatch(line -> line.startsWith(name + " "));
    }

    private Path file() {
        return folder.path().resolve(ReplicaFiles.MACHINES).toAbsolutePath();
    }

    /**
     * Records the machines before any of them can get a command.
     *
     * @throws FolderRefusedException when another process uses the folder
     */
    void save() {
        boolean isOwn = !folder.hasData() || folder.isOwn();
        boolean isRecorded = Files.exists(file())
                ? recorded().equals(wanted)
                : !folder.isShard() && wanted.equals(Map.of(Digests.MAIN, KEY_VALUES));
        if (isOwn && !isRecorded) {
            write();
        }
    }

    private void write() {
        try {
            Disk.Lock lock = disk.lock();
            try (lock) {
                new ReplicaFiles(disk)
                        .saveMachines(wanted.entrySet().stream()
                                .map(machine -> machine.getKey() + " " + machine.getValue())
                                .toList());
            }
        } catch (IOException failed) {
            throw new StorageException("cannot write " + file(), failed);
        }
    }
}
