package io.balsa.model;

import io.balsa.InternalApi;
import java.util.List;
import java.util.Set;

/**
 * The nodes that are to have a shard. The main group gives such an order, and the shard writes it into its own
 * log before it changes its members. So an old order can never undo a newer one.
 *
 * @param revision 0 for the founders, and higher with each later order for this shard
 * @param nodes the first is preferred as the leader, and the second as its successor
 */
@InternalApi
public record ShardOrder(long revision, List<NodeId> nodes) {
    /** @throws IllegalArgumentException when it names no node, or one twice */
    public ShardOrder {
        nodes = List.copyOf(nodes);
        if (nodes.isEmpty() || Set.copyOf(nodes).size() < nodes.size()) {
            throw new IllegalArgumentException(nodes + " cannot be the nodes of a shard");
        }
    }

    public ShardOrder followedBy(List<NodeId> others) {
        return new ShardOrder(revision + 1, others);
    }

    /**
     * Returns the priority of a node as the leader: 3 for the first, 2 for its successor, and 1 for all others.
     */
    public int priorityOf(NodeId node) {
        return nodes.contains(node) ? Math.max(1, 3 - nodes.indexOf(node)) : 1;
    }
}
