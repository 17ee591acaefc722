package io.balsa.launcher;

import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.Stored;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.node.ConfiguredMachines;
import io.balsa.node.ConfiguredShards;
import io.balsa.node.MachineClass;
import io.balsa.protocol.reply.Digests;
import io.balsa.shard.LocalShards;
import io.balsa.storage.FileDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.store.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state machines of {@code bin/node.sh}: those that its settings name, from the jars in {@code lib/}. */
final class NodeMachines {
    private final NodeConfig config;
    private final SortedMap<String, MachineClass> classes;
    private final NamedMachines all;
    private final MachineRecord record;
    private final LocalShards shards;

    /** @throws io.balsa.config.BadConfigException when a machine cannot be created */
    NodeMachines(NodeConfig config, Path lib) {
        ConfiguredMachines configured = new ConfiguredMachines(config.actorSystemConfig());
        this.config = config;
        this.classes = configured.classes();
        String place = "into " + lib + ", where the node can read it";
        this.all = CoordinationMachines.beside(configured.create(Optional.empty(), ClassPath.loader(), place));
        this.shards = new ConfiguredShards(config, place).orKeyValues();
        SortedMap<String, String> names = new TreeMap<>();
        classes.forEach((name, type) -> names.put(name, type.name()));
        this.record = new MachineRecord(config.settings(), names, HostedMachines.of(all));
        own().values().forEach(NodeMachines::requireOneJar);
    }

    /** Returns the machines with those that Balsa adds. */
    NamedMachines all() {
        return all;
    }

    LocalShards shards() {
        return shards;
    }

    /** Returns the classes by the names of their machines, without a main machine that is the key-value store. */
    SortedMap<String, MachineClass> own() {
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
     * Checks that the data folder may run these machines, and records them there.
     *
     * @throws io.balsa.storage.FolderRefusedException when it has the data of others
     */
    void claimFolder() {
        record.require();
        if (!record.hasData()) {
            judgeTypes();
        } else if (!own().isEmpty() && DataFolder.holdsNode(config.settings().dataDir(), config.settings())) {
            compareSchemas(); // the server judges the types, because it knows the versions in the log
        }
        record.save();
    }

    /**
     * Does the checks of a start, and changes nothing.
     *
     * @return warnings
     */
    List<String> check() {
        record.require();
        return judgeTypes();
    }

    private List<String> judgeTypes() {
        if (own().isEmpty()) {
            return List.of();
        }
        try {
            return compareSchemas()
                    .judgeTypes(Optional.empty(), config.settings().membership().join());
        } catch (IllegalArgumentException flawed) {
            throw classes.get(firstFlawed()).problem("cannot be used: " + flawed.getMessage());
        }
    }

    private RecordedSchemas compareSchemas() {
        return new RecordedSchemas(
                all, new ReplicaFiles(new FileDisk(config.settings().dataDir())));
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
    Optional<String> missingEngine() {
        Settings.Store store = config.settings().store();
        if (!Stored.anyOnDisk(all, store)
                || ServiceLoader.load(Engine.Provider.class).findFirst().isPresent()) {
            return Optional.empty();
        }
        return Optional.of((store.keyValuesOnDisk() ? "raft.store.key-values = disk" : "a state machine on disk")
                + " needs the jars balsa-rocksdb and rocksdbjni in lib/: unpack the whole distribution");
    }
}
