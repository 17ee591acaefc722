package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where the shards of a set are, and where they are to go. The log of the main group keeps it. Only a shard's
 * own log names its members; the layout follows what the shard's leader reports.
 *
 * @param founders the storage id of each node's folder for the main group when the set was placed; with another
 *     folder the node founds no shard
 */
@InternalApi
public record ShardLayout(ShardSet set, List<Shard> shards, SortedMap<NodeId, Long> founders) {
    /**
     * One shard. Its move is first planned, then begun, and at last settled.
     *
     * @param settled the last order that the shard is known to have carried out
     * @param wanted equal to {@code settled} unless a move is planned or has begun
     * @param moving whether the move has begun, so that the shard may have any part of it in its log
     * @param former the nodes of orders that had begun and were replaced; they may vote until the shard settles
     */
    public record Shard(ShardOrder settled, ShardOrder wanted, boolean moving, List<NodeId> former) {
        public Shard {
            former = List.copyOf(new TreeSet<>(former));
        }

        public static Shard settledAt(ShardOrder order) {
            return new Shard(order, order, false, List.of());
        }

        /** Returns the order that the shard is to follow now. */
        public ShardOrder order() {
            return moving ? wanted : settled;
        }

        public boolean isSettled() {
            return !moving && settled.equals(wanted);
        }

        /** Whether a node needs a folder for the shard. */
        public boolean isOn(NodeId node) {
            return settled.nodes().contains(node) || order().nodes().contains(node);
        }

        /** Returns the nodes that get a replica by the move. */
        public List<NodeId> targets() {
            return wanted.nodes().stream()
                    .filter(node -> !settled.nodes().contains(node))
                    .toList();
        }

        /** Plans a move. Only another order can take back one that has begun. */
        public Shard sentTo(List<NodeId> nodes) {
            if (nodes.equals(wanted.nodes())) {
                return this;
            }
            if (moving) {
                return movingTo(wanted.followedBy(nodes));
            }
            return nodes.equals(settled.nodes())
                    ? settledAt(settled)
                    : new Shard(settled, settled.followedBy(nodes), false, former);
        }

        public Shard movingTo(ShardOrder order) {
            return new Shard(
                    settled,
                    order,
                    true,
                    moving ? Stream.concat(former.stream(), targets().stream()).toList() : former);
        }
    }

    /** @throws IllegalArgumentException when the shards do not fit the set */
    public ShardLayout {
        shards = List.copyOf(shards);
        founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
        if (shards.size() != set.count()) {
            throw new IllegalArgumentException(shards + " is no layout of " + set);
        }
    }

    /** Returns the layout of a set whose shards are yet to be founded. */
    public static ShardLayout founding(ShardSet set, List<List<NodeId>> replicas, SortedMap<NodeId, Long> founders) {
        return new ShardLayout(
                set,
                replicas.stream()
                        .map(nodes -> Shard.settledAt(new ShardOrder(0, nodes)))
                        .toList(),
                founders);
    }

    /** Returns the nodes of each shard after all planned moves. */
    public List<List<NodeId>> replicas() {
        return shards.stream().map(shard -> shard.wanted().nodes()).toList();
    }

    /** Returns how many shards a node has or is to get. The number never rises while a plan is carried out. */
    public int countOn(NodeId node) {
        return (int) shards.stream()
                .filter(shard -> shard.settled().nodes().contains(node)
                        || shard.wanted().nodes().contains(node))
                .count();
    }

    /** The same layout with other shards, which the function returns by their numbers. */
    public ShardLayout with(IntFunction<Shard> others) {
        return new ShardLayout(
                set, IntStream.range(0, set.count()).mapToObj(others).toList(), founders);
    }

    @Override
    public String toString() {
        return set + " on " + replicas();
    }
}
