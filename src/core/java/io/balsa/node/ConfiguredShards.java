package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.BadConfigException;
import io.balsa.config.ClassPath;
import io.balsa.config.NodeConfig;
import io.balsa.config.ShardSettings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.ShardSet;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the state machine for each set of {@code raft.shards}.
 * @param classPath completes "put its jar" in an error */
@InternalApi
public record ConfiguredShards(NodeConfig config, String classPath) {
    /** Returns the shards of {@code bin/node.sh}, where a set that names no machine is a key-value store. */
    public LocalShards orKeyValues() {
        return create(set -> named(set).orElse(KeyValueMachine::new));
    }

    /** Returns the shards of a program, which must pass or name the machine of each set. */
    public LocalShards with(Map<String, Supplier<? extends StateMachine>> passed) {
        Set<String> unknown = new TreeSet<>(passed.keySet());
        ShardSettings.of(config).sets().forEach(set -> unknown.remove(set.name()));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "machines are passed for the shards " + unknown + ": declare each of these sets in raft.shards");
        }
        return create(set -> passed.containsKey(set.name())
                ? passed.get(set.name())
                : named(set).orElseThrow(() -> missing(set)));
    }

    private LocalShards create(Function<ShardSet, Supplier<? extends StateMachine>> factories) {
        ShardSettings settings = ShardSettings.of(config);
        Map<ShardSet, Function<String, StateMachine>> machines = new HashMap<>();
        Set<ShardSet> keyValues = new HashSet<>();
        for (ShardSet set : settings.sets()) {
            Supplier<? extends StateMachine> factory = factories.apply(set);
            if (sample(set, factory) instanceof KeyValueMachine) {
                keyValues.add(set);
            }
            machines.put(set, group -> CoordinationMachines.beside(factory.get()));
        }
        return new LocalShards(
                config.settings(), new NodeShards(machines, keyValues, settings.zone()), System::nanoTime);
    }

    /** Creates two machines now, so that a mistake fails the start and not the first move. */
    private static StateMachine sample(ShardSet set, Supplier<? extends StateMachine> factory) {
        StateMachine first = NamedMachines.of(factory.get()).main();
        if (first == NamedMachines.of(factory.get()).main()) {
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
