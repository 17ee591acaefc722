package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import java.util.List;

/**
 * What the server of a shard says about it. The greetings of the main group carry the reports of leaders to all
 * nodes.
 *
 * @param history the id of its history; 0 while its log is empty
 * @param order the newest one in its log
 * @param carriedOut whether the nodes of that order are its only members, all vote, and that is committed
 * @param silent the members that it does not hear with the folder that it knows them by
 * @param usedBytes the size of its state on the heap
 * @param diskBytes the size of its state on disk
 * @param alarms the names of its critical alarms
 */
@InternalApi
public record ShardReport(
        String group,
        NodeId node,
        long term,
        long history,
        ShardOrder order,
        boolean carriedOut,
        List<NodeId> voters,
        List<NodeId> silent,
        long appliedIndex,
        long generation,
        long usedBytes,
        long diskBytes,
        List<String> alarms) {
    public ShardReport {
        voters = List.copyOf(voters);
        silent = List.copyOf(silent);
        alarms = List.copyOf(alarms);
    }

    /** Returns the nodes of the order that count toward no majority now. */
    public List<NodeId> missing() {
        return order.nodes().stream()
                .filter(one -> !voters.contains(one) || silent.contains(one))
                .toList();
    }
}
