package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.BadConfigException;
import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.config.ShardSettings;
import io.balsa.config.WaitingRoom;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.guard.GroupFolder;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.Digests;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import io.balsa.shard.ShardMachine;
import io.balsa.storage.FolderRefusedException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the state machine for each set of {@code raft.shards}.
 * @param classPath completes "put its jar" in an error */
@InternalApi
public record ConfiguredShards(NodeConfig config, String classPath) {
    /** Returns the shards of {@code bin/node.sh}, where a set that names no machine is a key-value store. */
    public LocalShards orKeyValues() {
        return create(false, set -> named(set).orElse(KeyValueMachine::new));
    }

    /** Returns the shards of a program, which must pass or name the machine of each set. */
    public LocalShards with(Map<String, Supplier<? extends StateMachine>> passed) {
        Set<String> unknown = new TreeSet<>(passed.keySet());
        ShardSettings.of(config).sets().forEach(set -> unknown.remove(set.name()));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "machines are passed for the shards " + unknown + ": declare each of these sets in raft.shards");
        }
        return create(
                true,
                set -> passed.containsKey(set.name())
                        ? passed.get(set.name())
                        : named(set).orElseThrow(() -> missing(set)));
    }

    private LocalShards create(boolean ofProgram, Function<ShardSet, Supplier<? extends StateMachine>> factories) {
        new OpenFileCheck(config).require(WaitingRoom::filesOfThisProcess);
        ShardSettings settings = ShardSettings.of(config);
        Map<ShardSet, ShardMachine> machines = new HashMap<>();
        settings.sets().forEach(set -> machines.put(set, guarded(set, factories.apply(set), ofProgram)));
        return new LocalShards(config.settings(), new NodeShards(machines, settings.zone(), settings.isDevelopment()));
    }

    /** Checks a sample now, so that a mistake fails this start, and not all nodes when they get their shards. */
    private ShardMachine guarded(ShardSet set, Supplier<? extends StateMachine> factory, boolean ofProgram) {
        Settings node = config.settings();
        NamedMachines sample = CoordinationMachines.beside(sample(set, factory));
        MachineClass type = new MachineClass(
                key(set) + "." + ShardSettings.MACHINE,
                config.actorSystemConfig().getValue(key(set)).origin(),
                sample.main().getClass().getName());
        MachineGuard guard = new MachineGuard(new TreeMap<>(Map.of(Digests.MAIN, type)), sample, ofProgram);
        guard.missingEngine(node.store()).ifPresent(missing -> {
            throw type.problem("cannot be used: " + missing);
        });
        judgeTypes(set, guard);
        MachineCode code = MachineCodes.ofShard(sample);
        return new GuardedShardMachine(
                node,
                factory,
                guard,
                new Hello.SetMachine(
                        set.name(), type.name(), !ofProgram && code.schemas().isEmpty(), code));
    }

    /** A version that a folder here has run must go on running. */
    private void judgeTypes(ShardSet set, MachineGuard guard) {
        GroupFolder folder = set.groups().stream()
                .map(group -> GroupFolder.of(config.settings(), group))
                .max(Comparator.comparing(GroupFolder::isOwn))
                .orElseThrow();
        try {
            guard.judgeTypes(folder, Optional.empty());
        } catch (FolderRefusedException refused) {
            throw folder.naming(refused);
        }
    }

    private static StateMachine sample(ShardSet set, Supplier<? extends StateMachine> factory) {
        StateMachine first = factory.get();
        if (NamedMachines.of(first).main() == NamedMachines.of(factory.get()).main()) {
            throw new IllegalArgumentException("the shards " + set.name()
                    + " would share one state machine: create a new one in each call, as Bank::new does");
        }
        return first;
    }

    private Optional<Supplier<? extends StateMachine>> named(ShardSet set) {
        ClassLoader loader = ClassPath.loader();
        return Optional.ofNullable(
                        config.actorSystemConfig().getObject(key(set)).get(ShardSettings.MACHINE))
                .map(value -> ConfiguredMachines.classOf(key(set) + "." + ShardSettings.MACHINE, value))
                .map(type -> () -> type.create(loader, classPath));
    }

    private BadConfigException missing(ShardSet set) {
        return BadConfigException.of(
                config.actorSystemConfig().getValue(key(set)).origin(),
                key(set) + " has no state machine: pass one to Raft.start, or name its class in " + key(set) + "."
                        + ShardSettings.MACHINE + ", such as \"" + KeyValueMachine.class.getName() + "\"");
    }

    private static String key(ShardSet set) {
        return ShardSettings.SECTION + "." + set.name();
    }
}
