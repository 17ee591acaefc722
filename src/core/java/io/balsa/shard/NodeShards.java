package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The shards that a node declares.
 *
 * @param machines the state machine of each set
 * @param zone the nodes of one zone may fail together; empty for none
 * @param isDevelopment whether too few nodes for all replicas raise no alarm
 */
@InternalApi
public record NodeShards(Map<ShardSet, ShardMachine> machines, String zone, boolean isDevelopment) {
    public static final NodeShards NONE = new NodeShards(Map.of(), "", false);

    public NodeShards {
        machines = Map.copyOf(machines);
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
