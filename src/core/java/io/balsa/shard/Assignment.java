package io.balsa.shard;

import io.balsa.machine.codec.ByteReader;
import io.balsa.machine.codec.ByteWriter;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.role.state.HostedShards;
import io.balsa.storage.CorruptionException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a layout says about one shard on this node.
 *
 * @param shard its number within the set
 * @param nodes its first members, in the order in which they are preferred as its leader
 * @param addresses of these nodes, in the same order
 * @param shardsOnNode how many shards of the set this node has
 * @param mayFound whether the layout names the folder that this node now has for the main group
 */
record Assignment(
        ShardSet set, int shard, List<NodeId> nodes, List<String> addresses, int shardsOnNode, boolean mayFound) {
    /** Returns the shards that a layout gives to a node. */
    static List<Assignment> of(HostedShards.Committed committed, NodeId self) {
        ShardLayout layout = committed.layout();
        List<Integer> own = layout.shardsOn(self);
        return own.stream()
                .map(shard -> new Assignment(
                        layout.set(),
                        shard,
                        layout.replicas().get(shard),
                        layout.addresses(shard, committed.members()),
                        own.size(),
                        layout.founders().get(self).storageId() == committed.storageId()))
                .toList();
    }

    String group() {
        return set.group(shard);
    }

    /** Returns the priority of a node as the leader: 3 for the first, 2 for its successor, and 1 for all others. */
    int priorityOf(NodeId node) {
        return Math.max(1, 3 - nodes.indexOf(node));
    }

    /** Returns the first configuration of the shard. */
    Configuration members() {
        return Configuration.of(
                IntStream.range(0, nodes.size()).boxed().collect(Collectors.toMap(nodes::get, addresses::get)));
    }

    /** The same with newer addresses of some nodes. */
    Assignment at(Map<NodeId, String> newer) {
        List<String> merged = IntStream.range(0, nodes.size())
                .mapToObj(i -> newer.getOrDefault(nodes.get(i), addresses.get(i)))
                .toList();
        return new Assignment(set, shard, nodes, merged, shardsOnNode, mayFound);
    }

    /** Leaves out {@link #mayFound}, which only a committed layout can say. */
    void write(ByteWriter out) {
        out.text(set.name()).integer(set.count()).integer(set.replicas()).integer(shard);
        out.list(nodes, (same, node) -> out.text(node.name()));
        out.list(addresses, ByteWriter::text).integer(shardsOnNode);
    }

    static Assignment read(ByteReader<CorruptionException> in) {
        return new Assignment(
                new ShardSet(in.text(), in.integer(), in.integer()),
                in.integer(),
                in.list(in.count(), node -> NodeId.of(node.text())),
                in.list(in.count(), ByteReader::text),
                in.integer(),
                false);
    }
}
