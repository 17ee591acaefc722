package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.storage.CorruptionException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a layout says about one shard on this node. The shard's folder keeps it.
 *
 * @param shard its number within the set
 * @param first the addresses of the shard's nodes when the folder was made, and of this node
 * @param share the shard's part of this node's memory and disk
 * @param mayFound whether the layout names this node as a founder, with the folder that it has for the main
 *     group
 */
record Assignment(
        ShardSet set, int shard, Map<NodeId, String> first, ShardOrder order, double share, boolean mayFound) {
    static Assignment of(ShardMap map, ShardLayout layout, int number, Settings node) {
        ShardLayout.Shard shard = layout.shards().get(number);
        Map<NodeId, String> first = new TreeMap<>(map.members());
        first.keySet().retainAll(shard.settled().nodes());
        boolean isFounder = shard.settled().revision() == 0 && first.containsKey(node.nodeId());
        boolean mayFound = isFounder
                && first.size() == shard.settled().nodes().size()
                && Objects.equals(layout.founders().get(node.nodeId()), map.storageId());
        if (!mayFound) { // any of the new nodes may lead by the time this one starts
            shard.order().nodes().stream()
                    .filter(map.members()::containsKey)
                    .forEach(other -> first.put(other, map.members().get(other)));
        }
        first.putIfAbsent(node.nodeId(), node.address());
        return new Assignment(
                layout.set(),
                number,
                first,
                shard.order(),
                map.sharding().shareOfShard(layout, node.nodeId()),
                mayFound);
    }

    String group() {
        return set.group(shard);
    }

    /** The same with newer addresses of some nodes. */
    Assignment at(Map<NodeId, String> newer) {
        Map<NodeId, String> merged = new TreeMap<>(first);
        merged.replaceAll(newer::getOrDefault);
        return new Assignment(set, shard, merged, order, share, mayFound);
    }

    /**
     * The same with the order and the share of another, unless that is older. A node that catches up sees old ones.
     */
    Assignment following(Assignment other) {
        return other.order.revision() < order.revision()
                ? this
                : new Assignment(set, shard, first, other.order, other.share, mayFound);
    }

    /** Leaves out {@link #mayFound}, which only a committed layout can say. */
    void write(ByteWriter out) {
        out.text(set.name()).integer(set.count()).integer(set.replicas()).integer(shard);
        out.list(first.keySet(), (same, node) -> out.text(node.name()).text(first.get(node)));
        out.number(order.revision()).list(order.nodes(), (same, node) -> out.text(node.name()));
        out.number(Double.doubleToLongBits(share));
    }

    /** The same, but with no newer order than this one. */
    Assignment upTo(ShardOrder newest) {
        return order.revision() > newest.revision() ? new Assignment(set, shard, first, newest, share, mayFound) : this;
    }

    static Assignment read(ByteReader<CorruptionException> in) {
        ShardSet set = new ShardSet(in.text(), in.integer(), in.integer());
        int shard = in.integer();
        Map<NodeId, String> first = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            first.put(NodeId.of(in.text()), in.text());
        }
        ShardOrder order = new ShardOrder(in.number(), in.list(in.count(), node -> NodeId.of(node.text())));
        return new Assignment(set, shard, first, order, Double.longBitsToDouble(in.number()), false);
    }
}
