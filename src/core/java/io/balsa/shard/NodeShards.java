package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.machine.StateMachine;
import io.balsa.model.ShardSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The shards that a node declares.
 *
 * @param machines creates for each set the state machine of a replica, given the name of its group
 * @param keyValues the sets whose state machine is the key-value store
 * @param zone the nodes of one zone may fail together; empty for none
 */
@InternalApi
public record NodeShards(Map<ShardSet, Function<String, StateMachine>> machines, Set<ShardSet> keyValues, String zone) {
    public static final NodeShards NONE = new NodeShards(Map.of(), Set.of(), "");

    public NodeShards {
        machines = Map.copyOf(machines);
        keyValues = Set.copyOf(keyValues);
    }

    /** Returns the sets in the order of their names. */
    public List<ShardSet> sets() {
        return machines.keySet().stream()
                .sorted(Comparator.comparing(ShardSet::name))
                .toList();
    }

    /** Returns the groups of all sets, whether or not this node has a replica of them. */
    public List<String> groups() {
        return sets().stream().flatMap(set -> set.groups().stream()).toList();
    }
}
