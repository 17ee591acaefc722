package io.balsa.testkit;

import io.balsa.model.NodeId;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.MachineVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What the nodes of a test cluster say about themselves, at about one moment. */
final class NodeStates {
    private final List<TestNode> nodes;
    private final Map<TestNode, Status> statuses = new HashMap<>();

    /** Asks all running nodes. */
    NodeStates(List<TestNode> nodes) {
        this(nodes, Optional.empty());
    }

    /** Asks them about a shard, or else about the main group. */
    NodeStates(List<TestNode> nodes, Optional<String> shard) {
        this.nodes = nodes;
        nodes.forEach(node ->
                node.process().flatMap(running -> running.status(shard)).ifPresent(own -> statuses.put(node, own)));
    }

    Status of(TestNode node) {
        return statuses.get(node);
    }

    /**
     * Returns the leader that a majority follows. A leader that was cut off from the majority does not count, although
     * it may not know that yet.
     */
    Optional<TestNode> leader() {
        return nodes.stream()
                .filter(node -> statuses.containsKey(node) && follows(node, node) && hasMajority(node))
                .findFirst();
    }

    private boolean hasMajority(TestNode leader) {
        List<String> voters =
                of(leader).peers().stream().filter(Peer::voter).map(Peer::node).toList();
        long following = reachedBy(leader).stream()
                .filter(node -> voters.contains(node.id()) && follows(node, leader))
                .count();
        return 2 * following > voters.size();
    }

    private boolean follows(TestNode node, TestNode leader) {
        return statuses.containsKey(node)
                && of(node).term() == of(leader).term()
                && of(node).leader().equals(Optional.of(leader.id()));
    }

    /** Returns the running members on the side of a leader, with the leader itself. */
    List<TestNode> reachedBy(TestNode leader) {
        List<String> members = of(leader).peers().stream().map(Peer::node).toList();
        return nodes.stream()
                .filter(node -> node.isRunning() && node.side() == leader.side() && members.contains(node.id()))
                .toList();
    }

    /** Returns whether all nodes that a leader reaches follow it, and have applied this index. */
    boolean haveApplied(TestNode leader, long index) {
        return reachedBy(leader).stream().allMatch(node -> follows(node, leader) && of(node).applied() >= index);
    }

    /**
     * Returns whether a leader has no format level and no version of a machine left to raise. It raises none while a
     * member is missing.
     */
    boolean isUpgraded(TestNode leader) {
        List<TestNode> reached = reachedBy(leader);
        if (reached.size() < of(leader).peers().size()) {
            return true;
        }
        return statuses.keySet().containsAll(reached)
                && areUpgraded(reached.stream().map(this::of).toList());
    }

    /** Returns whether all members use the newest format level and the newest versions that they have in common. */
    static boolean areUpgraded(List<Status> all) {
        int level = all.stream().mapToInt(own -> formats(own).agreed()).min().orElseThrow();
        return all.stream().allMatch(own -> formats(own).cluster() >= level) && runNewestCommonVersions(all);
    }

    private static boolean runNewestCommonVersions(List<Status> all) {
        return all.stream()
                .flatMap(own -> own.versions().stream())
                .allMatch(version -> all.stream().anyMatch(own -> newest(own, version.machine()) <= version.played()));
    }

    /** A machine without versions runs version 1. */
    private static int newest(Status status, String machine) {
        return status.versions().stream()
                .filter(version -> version.machine().equals(machine))
                .mapToInt(MachineVersion::newest)
                .findFirst()
                .orElse(1);
    }

    private static FormatLevels formats(Status status) {
        return status.formats().orElseThrow();
    }

    boolean isPoisoned() {
        return statuses.values().stream()
                .flatMap(own -> own.alarms().stream())
                .map(Alarm::name)
                .anyMatch(Alarm.POISON_COMMAND::equals);
    }

    /** Whether a majority of these nodes runs on one side of all partitions. */
    boolean canElect(List<NodeId> voters) {
        return nodes.stream()
                .filter(node -> node.isRunning() && voters.contains(NodeId.of(node.id())))
                .collect(Collectors.groupingBy(TestNode::side, Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> 2 * count > voters.size());
    }

    /** Returns a line for each node. */
    @Override
    public String toString() {
        return nodes.stream().map(node -> "\n  " + node + ": " + describe(node)).collect(Collectors.joining());
    }

    private String describe(TestNode node) {
        List<TestNode> cutOff =
                nodes.stream().filter(other -> other.side() != node.side()).toList();
        String state = statuses.containsKey(node)
                ? describe(of(node))
                : node.failure().map(cause -> "failed: " + cause).orElse(node.isRunning() ? "does not answer" : "down");
        return cutOff.isEmpty() ? state : state + "; cut off from " + cutOff;
    }

    private static String describe(Status status) {
        return status.role() + " in term " + status.term()
                + ", leader " + status.leader().orElse("unknown")
                + ", last index " + status.last().index()
                + ", committed " + status.commitIndex()
                + ", applied " + status.applied()
                + ", format level " + formats(status).cluster()
                + status.versions().stream()
                        .map(version -> ", " + describe(version))
                        .collect(Collectors.joining())
                + status.alarms().stream().map(alarm -> "; " + alarm.problem()).collect(Collectors.joining());
    }

    private static String describe(MachineVersion version) {
        return version.machine() + " runs version " + version.played() + " of " + version.oldest() + " to "
                + version.newest();
    }
}
