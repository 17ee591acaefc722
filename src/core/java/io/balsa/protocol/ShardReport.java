package io.balsa.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.HistoryTag;
import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * What the server of a shard says about it. The greetings of the main group carry the reports of leaders to all
 * nodes.
 *
 * @param position the newest entry that it knows as committed, with its history
 * @param order the newest one in its log
 * @param committed whether that order and the voters are committed
 * @param carriedOut whether the nodes of that order are its only members, all vote, and that is committed
 * @param silent the members that it does not hear with the folder that it knows them by, or that do not hear it
 * @param usedBytes the size of its state on the heap
 * @param diskBytes the size of its state on disk
 * @param alarms the names of its critical alarms
 * @param replaying true while it applies the entries of earlier terms, so that its sizes may be too small
 * @param obstacle why its move cannot go on without an operator, with the next step
 * @param version of its main state machine
 */
@InternalApi
public record ShardReport(
        String group,
        NodeId node,
        long term,
        Optional<HistoryTag.Claim> position,
        ShardOrder order,
        boolean committed,
        boolean carriedOut,
        List<NodeId> voters,
        List<NodeId> silent,
        long appliedIndex,
        long generation,
        long usedBytes,
        long diskBytes,
        List<String> alarms,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> replaying,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> obstacle,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> version) {
    public ShardReport {
        voters = List.copyOf(voters);
        silent = List.copyOf(silent);
        alarms = List.copyOf(alarms);
    }

    /**
     * Whether the shard does not count on a node's folder, and never will unless the folder saves a newer order. A
     * learner gets entries and a vote only under an order that it has saved.
     *
     * @param saved the order in that folder
     */
    public boolean hasLeft(NodeId other, ShardOrder saved) {
        boolean isCurrent = order.revision() > saved.revision() || (carriedOut && order.revision() == saved.revision());
        return committed && isCurrent && !voters.contains(other) && !node.equals(other);
    }

    /** Whether a node's folder may save a newer order: as the leader, or as a voter under that order. */
    public boolean countsOn(NodeId other, ShardOrder newer) {
        return node.equals(other) || (voters.contains(other) && order.revision() >= newer.revision());
    }

    /**
     * Chooses between two servers that both claim to lead a shard. Usually one of them has just been deposed. But it
     * may be an old copy of a former replica, or have another history, and their terms say nothing. A recovered history
     * goes before the one that it has given up, so that all nodes choose the same.
     *
     * @param followed the report that was chosen last
     */
    public static BinaryOperator<ShardReport> choice(Optional<ShardReport> followed) {
        Comparator<ShardReport> byRecovery = (one, other) -> Boolean.compare(one.replaces(other), other.replaces(one));
        return BinaryOperator.maxBy(byRecovery
                .thenComparing(
                        report -> followed.flatMap(ShardReport::historyId).equals(report.historyId()))
                .thenComparingLong(report -> report.order.revision())
                .thenComparing(ShardReport::carriedOut)
                .thenComparingLong(ShardReport::term));
    }

    /** Whether a forced recovery has given up the history of the other report for that of this one. */
    private boolean replaces(ShardReport other) {
        return position.isPresent()
                && other.position.isPresent()
                && position.get().history().replaces(other.position.get().history());
    }

    private Optional<Long> historyId() {
        return position.map(claim -> claim.history().id());
    }

    /** Returns the nodes of the order that count toward no majority now. */
    public List<NodeId> missing() {
        return order.nodes().stream()
                .filter(one -> !voters.contains(one) || silent.contains(one))
                .toList();
    }

    public long used(Resource resource) {
        return resource.of(usedBytes, diskBytes);
    }
}
