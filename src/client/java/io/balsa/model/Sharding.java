package io.balsa.model;

import io.balsa.InternalApi;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What the log of a group says about shards, from format level 5 on.
 * @param layouts in the main group, those of all sets in the order in which they were placed
 * @param drained in the main group, the members that get no shards
 * @param order in a shard, the order that it carries out
 * @param removed in the main group, the sets that no longer exist
 * @param ownKeys in a shard from format level 7 on, the keys that it accepts
 */
@InternalApi
public record Sharding(
        List<ShardLayout> layouts,
        List<NodeId> drained,
        Optional<ShardOrder> order,
        List<RemovedSet> removed,
        Optional<OwnKeys> ownKeys) {
    public static final Sharding NONE = ofMain(List.of(), List.of());

    /** The part of a node's memory and disk that the main group has beside shards. */
    public static final double SHARE_OF_MAIN = 0.25;

    private static final long SMALLEST_QUOTA = 64 << 10;

    public Sharding {
        layouts = List.copyOf(layouts);
        removed = List.copyOf(removed);
        drained = List.copyOf(new TreeSet<>(drained));
    }

    public Sharding(
            List<ShardLayout> layouts, List<NodeId> drained, Optional<ShardOrder> order, List<RemovedSet> removed) {
        this(layouts, drained, order, removed, Optional.empty());
    }

    public static Sharding ofMain(List<ShardLayout> layouts, List<NodeId> drained) {
        return new Sharding(layouts, drained, Optional.empty(), List.of());
    }

    public static Sharding ofShard(ShardOrder order) {
        return new Sharding(List.of(), List.of(), Optional.of(order), List.of());
    }

    /** Whether this is the log of a shard. */
    public boolean isOfShard() {
        return order.isPresent() || ownKeys.isPresent();
    }

    /** The same with other keys that the shard accepts. They need format level 7. */
    public Sharding owning(Optional<OwnKeys> keys) {
        return new Sharding(layouts, drained, order, removed, keys);
    }

    /** Returns the layout of a set; empty until the set is placed. */
    public Optional<ShardLayout> layout(String set) {
        return layouts.stream()
                .filter(layout -> layout.set().name().equals(set))
                .findFirst();
    }

    /** Whether a node has a shard, or is to get one. */
    public boolean hasShardsOn(NodeId node) {
        return layouts.stream().anyMatch(layout -> layout.countOn(node) > 0);
    }

    /** Returns the shards that a node has, or is to get. */
    public List<String> groupsOn(NodeId node) {
        Map<String, ShardLayout.Shard> shards = shards();
        shards.values()
                .removeIf(shard -> !shard.isOn(node) && !shard.wanted().nodes().contains(node));
        return List.copyOf(shards.keySet());
    }

    /** Returns the main group's fixed part of a node's quotas; see {@link Allotment}. */
    public double shareOfMain() {
        return layouts.isEmpty() ? 1 : SHARE_OF_MAIN;
    }

    public List<ShardSet> sets() {
        return layouts.stream().map(ShardLayout::set).toList();
    }

    /** Returns the shards of all sets by the names of their groups, in order. */
    public Map<String, ShardLayout.Shard> shards() {
        Map<String, ShardLayout.Shard> shards = new LinkedHashMap<>();
        for (ShardLayout layout : layouts) {
            for (int i = 0; i < layout.set().count(); i++) {
                shards.put(layout.set().group(i), layout.shards().get(i));
            }
        }
        return shards;
    }

    /** The same with other layouts and drained members. */
    public Sharding with(List<ShardLayout> otherLayouts, List<NodeId> otherDrained) {
        return new Sharding(otherLayouts, otherDrained, order, removed, ownKeys);
    }

    /** The same without these sets. */
    public Sharding removing(List<RemovedSet> more) {
        List<ShardSet> sets = more.stream().map(RemovedSet::set).toList();
        return new Sharding(
                layouts.stream().filter(layout -> !sets.contains(layout.set())).toList(),
                drained,
                order,
                Stream.concat(removed.stream(), more.stream()).toList(),
                ownKeys);
    }

    /** Names the keys only if there are any. A restore hashes this text, and 1.2.0 must get the same hash. */
    @Override
    public String toString() {
        return "Sharding[layouts=" + layouts + ", drained=" + drained + ", order=" + order + ", removed=" + removed
                + ownKeys.map(keys -> ", ownKeys=" + keys).orElse("") + "]";
    }

    public boolean isRemoved(String set) {
        return removed.stream().anyMatch(one -> one.set().name().equals(set));
    }

    /** Whether a set of this name has ever been placed. */
    public boolean knows(String set) {
        return layout(set).isPresent() || isRemoved(set);
    }

    /** The same with one more set. */
    public Sharding placing(ShardLayout layout) {
        return with(Stream.concat(layouts.stream(), Stream.of(layout)).toList(), drained);
    }

    /** The same with other {@link #shards}. */
    public Sharding with(Map<String, ShardLayout.Shard> shards) {
        return with(
                layouts.stream()
                        .map(layout ->
                                layout.with(shard -> shards.get(layout.set().group(shard))))
                        .toList(),
                drained);
    }

    /**
     * Returns the part of a node's memory and disk for one shard. Each set gets an equal part of what the main
     * group leaves, and each of the node's shards an equal part of that.
     */
    public double shareOfShard(ShardLayout layout, NodeId node) {
        return (1 - SHARE_OF_MAIN) / layouts.size() / Math.max(1, layout.countOn(node));
    }

    /** Returns a group's part of a node's quota. 0 for "no limit" stays 0. */
    public static long quota(long ofNode, double share) {
        return share >= 1 ? ofNode : Math.min(ofNode, Math.max(SMALLEST_QUOTA, (long) (ofNode * share)));
    }
}
