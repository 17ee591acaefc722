package io.balsa.launcher;

import io.balsa.config.Settings;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers which machines a data folder has run, and refuses settings with which its log would be replayed into
 * other ones. A folder that has run only the key-value store has no record.
 *
 * <p>A typed machine may get another class, because each version has one; the server then compares the records. Any
 * other change of a class needs the word of the operator, who edits the file.
 */
final class MachineRecord {
    static final String KEY_VALUES = KeyValueMachine.class.getName();

    /** Stands for the class of a main machine that a program has run, and of which the folder has only the schemas. */
    private static final String TYPED = "a typed machine";

    private final Settings settings;
    private final SortedMap<String, String> wanted;
    private final HostedMachines machines;
    private final FileDisk disk;
    private final ReplicaFiles files;

    /** @param wanted the classes that the settings name, by the names of their machines */
    MachineRecord(Settings settings, SortedMap<String, String> wanted, HostedMachines machines) {
        this.settings = settings;
        this.wanted = wanted;
        this.machines = machines;
        this.disk = new FileDisk(settings.dataDir());
        this.files = new ReplicaFiles(disk);
    }

    /** Returns whether a server has used the folder. */
    boolean hasData() {
        return Files.exists(settings.dataDir().resolve(StorageIdentity.FILE));
    }

    /**
     * Does nothing for the folder of another node, which the server refuses with a better reason.
     *
     * @throws FolderRefusedException when a machine is missing, or has become another one
     */
    void require() {
        if (DataFolder.holdsNode(settings.dataDir(), settings)) {
            recorded().forEach(this::require);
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
        recorded.computeIfAbsent(Digests.MAIN, main -> hasSchemasOf(main) ? TYPED : KEY_VALUES);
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
        String back = isMain && before.equals(KEY_VALUES)
                ? "Remove that setting, also if it is called raft.extension.state-machine, which bin/node.sh ignored up"
                        + " to version 1.0"
                : "Put the old setting back";
        return "this data folder has run " + shown(before) + " as "
                + (isMain ? "its main machine, and raft.state-machine" : name + ", and raft.machines." + name)
                + " now names " + shown(now) + ". " + back + "; nothing is lost. Add a new machine under a"
                + " new name in raft.machines, or begin with an empty folder. Only if the new class has run this folder"
                + " before, or reads all its commands and snapshots, let " + file() + " have the line \"" + name + " "
                + now + "\"";
    }

    private static String shown(String type) {
        return type.equals(KEY_VALUES) ? "the key-value store" : type;
    }

    private boolean hasSchemasOf(String name) {
        return files.schemas().stream().anyMatch(line -> line.startsWith(name + " "));
    }

    private Path file() {
        return settings.dataDir().resolve(ReplicaFiles.MACHINES).toAbsolutePath();
    }

    /**
     * Records the machines before any of them can get a command.
     *
     * @throws FolderRefusedException when another process uses the folder
     */
    void save() {
        boolean isOwn = !hasData() || DataFolder.holdsNode(settings.dataDir(), settings);
        boolean isRecorded =
                Files.exists(file()) ? recorded().equals(wanted) : wanted.equals(Map.of(Digests.MAIN, KEY_VALUES));
        if (isOwn && !isRecorded) {
            write();
        }
    }

    private void write() {
        try {
            Disk.Lock lock = disk.lock();
            try (lock) {
                files.saveMachines(wanted.entrySet().stream()
                        .map(machine -> machine.getKey() + " " + machine.getValue())
                        .toList());
            }
        } catch (IOException failed) {
            throw new StorageException("cannot write " + file(), failed);
        }
    }
}
