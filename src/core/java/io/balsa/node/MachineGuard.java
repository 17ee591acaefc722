package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.ClassPath;
import io.balsa.config.Settings;
import io.balsa.guard.GroupFolder;
import io.balsa.guard.MachineRecord;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.Stored;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.model.Decisions;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.ReplicaFiles;
import io.balsa.store.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks the state machines of the main group, or of a set of shards, before they run.
 *
 * @param classes by the names of their machines
 * @param all instances of them, with those that Balsa adds
 * @param ofProgram whether a program runs them, and not {@code bin/node.sh}
 */
@InternalApi
public record MachineGuard(SortedMap<String, MachineClass> classes, NamedMachines all, boolean ofProgram) {
    /** @throws io.balsa.config.BadConfigException when a class of {@code bin/node.sh} is in two jars */
    public MachineGuard {
        if (!ofProgram) {
            own(classes).values().forEach(MachineGuard::requireOneJar);
        }
    }

    /** Returns the classes by the names of their machines, without a main machine that is the key-value store. */
    public SortedMap<String, MachineClass> own() {
        return own(classes);
    }

    private static SortedMap<String, MachineClass> own(SortedMap<String, MachineClass> classes) {
        SortedMap<String, MachineClass> own = new TreeMap<>(classes);
        own.entrySet()
                .removeIf(one -> one.getKey().equals(Digests.MAIN)
                        && one.getValue().name().equals(MachineRecord.KEY_VALUES));
        return own;
    }

    /** Java takes the jars of a folder in any order, so two nodes might run different versions of the class. */
    private static void requireOneJar(MachineClass type) {
        try {
            List<String> jars =
                    Collections.list(ClassPath.loader().getResources(type.name().replace('.', '/') + ".class")).stream()
                            .map(URL::getPath)
                            .map(path -> path.replaceAll("^file:|!/.*", ""))
                            .distinct()
                            .toList();
            if (jars.size() > 1) {
                throw type.problem("is in " + String.join(" and in ", jars) + ": remove the old jar");
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /**
     * Checks that a folder may run these machines.
     *
     * @param ranKeyValues whether a shard was set up for the key-value store; empty if that is unknown
     * @throws io.balsa.storage.FolderRefusedException when it has the data of other machines or records
     */
    public void require(GroupFolder folder, Optional<Boolean> ranKeyValues) {
        record(folder).require(ranKeyValues);
        if (folder.isOwn()) {
            schemasIn(folder);
        }
    }

    /** Records the machines in a folder, before any of them can get a command. */
    public void recordIn(GroupFolder folder) {
        record(folder).save();
    }

    private MachineRecord record(GroupFolder folder) {
        return new MachineRecord(
                folder, all, Optional.of(classes.get(Digests.MAIN).key()).filter(key -> !ofProgram));
    }

    /**
     * Refuses a newest version whose values would not come back as they were, unless the folder has run it.
     *
     * @param reached the decisions of the folder's log; empty if it has none
     * @return warnings
     */
    public List<String> judgeTypes(GroupFolder folder, Optional<Decisions> reached) {
        try {
            return schemasIn(folder)
                    .judgeTypes(
                            reached,
                            !folder.isShard() && folder.node().membership().join());
        } catch (IllegalArgumentException flawed) {
            throw classes.getOrDefault(firstFlawed(), classes.get(Digests.MAIN))
                    .problem("cannot be used: " + flawed.getMessage());
        }
    }

    private RecordedSchemas schemasIn(GroupFolder folder) {
        return new RecordedSchemas(all, new ReplicaFiles(folder.readOnly()));
    }

    private String firstFlawed() {
        return HostedMachines.of(all).versioned().entrySet().stream()
                .filter(one -> one.getValue()
                        .withSchemas()
                        .filter(typed -> !typed.encodingOfVersion(typed.newestVersion())
                                .flaws()
                                .isEmpty())
                        .isPresent())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Digests.MAIN);
    }

    /** Returns what is missing for the state on disk; empty when nothing is. */
    public Optional<String> missingEngine(Settings.Store store) {
        if (!Stored.anyOnDisk(all, store)
                || ServiceLoader.load(Engine.Provider.class, ClassPath.loader())
                        .findFirst()
                        .isPresent()) {
            return Optional.empty();
        }
        return Optional.of((store.keyValuesOnDisk() ? "raft.store.key-values = disk" : "a state machine on disk")
                + " needs the jars balsa-rocksdb and rocksdbjni "
                + (ofProgram ? "on the class path" : "in lib/: unpack the whole distribution"));
    }
}
