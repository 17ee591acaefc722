package io.balsa.guard;

import io.balsa.protocol.reply.Digests;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The two files of a {@link MachineRecord}, with a name and a class in each line. The user's file is part of a backup,
 * and has only lines that release 1.3 accepts. The rest is in a second file, which also marks the record as complete.
 */
record MachineFiles(GroupFolder folder) {
    private static final Map<String, String> ONLY_KEY_VALUES = Map.of(Digests.MAIN, MachineRecord.KEY_VALUES);

    static boolean isBuiltIn(String name) {
        return name.startsWith("balsa.");
    }

    boolean areComplete() {
        return Files.exists(rest());
    }

    boolean hasUsersFile() {
        return Files.exists(path(ReplicaFiles.MACHINES));
    }

    Path rest() {
        return path(ReplicaFiles.OTHER_MACHINES);
    }

    /** Returns the file in which an operator decides about a name. */
    Path fileOf(String name) {
        return isInUsersFile(name) ? path(ReplicaFiles.MACHINES) : rest();
    }

    private boolean isInUsersFile(String name) {
        return name.equals(Digests.MAIN) || (!folder.isShard() && !isBuiltIn(name));
    }

    private Path path(String file) {
        return folder.path().resolve(file).toAbsolutePath();
    }

    /** Returns the classes by the names of their state machines. */
    SortedMap<String, String> read() {
        SortedMap<String, String> all = read(ReplicaFiles.OTHER_MACHINES);
        all.putAll(read(ReplicaFiles.MACHINES));
        return all;
    }

    private SortedMap<String, String> read(String file) {
        SortedMap<String, String> recorded = new TreeMap<>();
        for (String line : new ReplicaFiles(folder.readOnly()).machines(file)) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length == 2) {
                recorded.put(words[0], words[1]);
            } else if (!line.isBlank()) {
                throw new FolderRefusedException(path(file) + " has the line \"" + line + "\": write the name of a"
                        + " machine and its class, as in \"" + Digests.MAIN + " com.shop.Stock\"");
            }
        }
        return recorded;
    }

    void lockAndWrite(SortedMap<String, String> classes) {
        if (isRecorded(classes)) {
            return;
        }
        FileDisk disk = new FileDisk(folder.path());
        try {
            Disk.Lock lock = disk.lock();
            try (lock) {
                write(classes, disk);
            }
        } catch (IOException failed) {
            throw cannotWrite(failed);
        }
    }

    /** A full disk stops only a start that adds a name to a record. A folder without one is judged by its evidence. */
    void write(SortedMap<String, String> classes, Disk disk) {
        try {
            if (!isRecorded(classes)) {
                write(classes, new ReplicaFiles(disk));
            }
        } catch (StorageFullException full) {
            Set<String> names = (areComplete() ? classes : usersPart(classes)).keySet();
            if ((areComplete() || hasUsersFile()) && !read().keySet().containsAll(names)) {
                throw cannotWrite(full);
            }
        } catch (IOException failed) {
            throw cannotWrite(failed);
        }
    }

    private boolean isRecorded(SortedMap<String, String> classes) {
        return areComplete() && read().equals(classes);
    }

    private StorageException cannotWrite(IOException failure) {
        return new StorageException("cannot write " + path(ReplicaFiles.MACHINES), failure);
    }

    private void write(SortedMap<String, String> classes, ReplicaFiles files) throws IOException {
        SortedMap<String, String> ofUser = usersPart(classes);
        SortedMap<String, String> rest = new TreeMap<>(classes);
        if (folder.isShard() || hasUsersFile() || !ofUser.equals(ONLY_KEY_VALUES)) {
            files.saveMachines(ReplicaFiles.MACHINES, lines(ofUser));
            rest.keySet().removeAll(ofUser.keySet());
        }
        files.saveMachines(ReplicaFiles.OTHER_MACHINES, lines(rest));
    }

    private SortedMap<String, String> usersPart(SortedMap<String, String> classes) {
        SortedMap<String, String> part = new TreeMap<>(classes);
        part.keySet().removeIf(name -> !isInUsersFile(name));
        return part;
    }

    private static List<String> lines(SortedMap<String, String> classes) {
        return classes.entrySet().stream()
                .map(machine -> machine.getKey() + " " + machine.getValue())
                .toList();
    }
}
