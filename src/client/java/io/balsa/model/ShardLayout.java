package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The nodes on which the shards of a set begin. The log of the main group keeps it, from format level 5 on. Once a
 * shard is founded, only its own log names its members.
 *
 * @param replicas the nodes of each shard, in the order in which they are preferred as its leader
 * @param founders the members of the main group at the time when the set was placed
 */
@InternalApi
public record ShardLayout(ShardSet set, List<List<NodeId>> replicas, SortedMap<NodeId, Founder> founders) {
    /** @param storageId of the node's folder for the main group; with another folder the node founds no shard */
    public record Founder(String address, long storageId) {}

    /** @throws IllegalArgumentException when the replicas do not fit the set or the founders */
    public ShardLayout {
        replicas = replicas.stream().map(List::copyOf).toList();
        founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
        boolean fits = replicas.size() == set.count();
        for (List<NodeId> nodes : replicas) {
            fits &= nodes.size() == set.replicas()
                    && Set.copyOf(nodes).size() == nodes.size()
                    && founders.keySet().containsAll(nodes);
        }
        if (!fits) {
            throw new IllegalArgumentException(replicas + " is no layout of " + set + " on " + founders.keySet());
        }
    }

    /** Returns the numbers of the shards that a node has. */
    public List<Integer> shardsOn(NodeId node) {
        return IntStream.range(0, set.count())
                .filter(shard -> replicas.get(shard).contains(node))
                .boxed()
                .toList();
    }

    /**
     * Returns the addresses of a shard's nodes, in their order.
     *
     * @param members the present addresses of the main group's members, which may have moved
     */
    public List<String> addresses(int shard, Map<NodeId, String> members) {
        return replicas.get(shard).stream()
                .map(node -> members.getOrDefault(node, founders.get(node).address()))
                .toList();
    }

    @Override
    public String toString() {
        return set + " on " + replicas;
    }
}
