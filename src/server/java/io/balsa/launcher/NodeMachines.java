package io.balsa.launcher;

import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.guard.GroupFolder;
import io.balsa.machine.NamedMachines;
import io.balsa.model.ShardSet;
import io.balsa.node.ConfiguredMachines;
import io.balsa.node.ConfiguredShards;
import io.balsa.node.GuardedShardMachine;
import io.balsa.node.MachineGuard;
import io.balsa.shard.LocalShards;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The state machines of {@code bin/node.sh}: those that its settings name, from the jars in {@code lib/}. */
record NodeMachines(Settings node, MachineGuard main, LocalShards shards) {
    /** @throws io.balsa.config.BadConfigException when a machine cannot be created */
    static NodeMachines of(NodeConfig config, Path lib) {
        ConfiguredMachines configured = new ConfiguredMachines(config.actorSystemConfig());
        String place = "into " + lib + ", where the node can read it";
        NamedMachines all = CoordinationMachines.beside(configured.create(Optional.empty(), ClassPath.loader(), place));
        return new NodeMachines(
                config.settings(),
                new MachineGuard(configured.classes(), all, false),
                new ConfiguredShards(config, place).orKeyValues());
    }

    /** Returns the classes of the user, by the names of their machines or sets. */
    Map<String, String> own() {
        Map<String, String> own = new LinkedHashMap<>();
        main.own().forEach((name, type) -> own.put(name, type.name()));
        shards.declared()
                .sets()
                .forEach(set -> guardOf(set)
                        .own()
                        .values()
                        .forEach(type -> own.put("of the shards " + set.name(), type.name())));
        return own;
    }

    MachineGuard guardOf(ShardSet set) {
        return ((GuardedShardMachine) shards.declared().machines().get(set)).guard();
    }

    /**
     * Checks that the folder of the main group may run these classes. Its server records them.
     *
     * @throws io.balsa.storage.FolderRefusedException when it has the data of others
     */
    void requireFolder() {
        GroupFolder folder = GroupFolder.of(node, node.group());
        main.require(folder, Optional.empty());
        if (!folder.hasData()) {
            main.judgeTypes(folder, Optional.empty()); // otherwise the server does, which knows the versions in the log
        }
    }
}
