package io.balsa.role.replica;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.HostedShards;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the server of a shard does beyond any other: it follows the orders of the main group, and reports on
 * them.
 */
final class ShardReplica {
    private final Node node;
    private final AppliedIndex applied;
    private final HostedShards.OfShard host;
    private final long startedAt;

    private final Succession succession;

    ShardReplica(Node node, AppliedIndex applied, HostedShards.OfShard host) {
        this.node = node;
        this.applied = applied;
        this.host = host;
        this.succession = new Succession(node, host);
        this.startedAt = node.clock().now();
    }

    /**
     * Returns the revision under which this server may be given a vote. It has none just after its start: it could
     * not vote yet, so the hand-over that often follows a promotion would fail, and block the shard meanwhile.
     */
    Optional<Long> savedRevision() {
        return node.clock().isWithin(node.clock().timing().electionMin(), startedAt)
                ? Optional.empty()
                : Optional.of(host.order().revision());
    }

    double share() {
        return host.share();
    }

    int priority() {
        return order().priorityOf(node.id());
    }

    /**
     * Whether the leadership would stay with this peer. Its greeting does not tell, because that may still have the
     * priority of the order before.
     */
    boolean isToLead(NodeId peer) {
        ShardOrder order = order();
        NodeId first = order.nodes().get(0);
        return peer.equals(first) || (hasMembersOf(order) && !node.peers().mayLead(first));
    }

    private ShardOrder order() {
        return logged().orElseGet(host::order);
    }

    private Optional<ShardOrder> logged() {
        return node.configuration().decisions().sharding().order();
    }

    /** Returns what a leader must append, if its node knows a newer order than its log. */
    Optional<Sharding> newerOrder() {
        ShardOrder given = host.order();
        boolean isNewer =
                logged().map(order -> given.revision() > order.revision()).orElse(true);
        return isNewer && node.committedConfiguration().formatLevel() >= FormatLevel.FIFTH
                ? Optional.of(Sharding.ofShard(given))
                : Optional.empty();
    }

    Optional<Replica.Destination> destination(Predicate<NodeId> mayJoin) {
        return logged().filter(order -> !hasMembersOf(order))
                .map(order -> new Replica.Destination(
                        order.nodes(),
                        host.addresses(),
                        hello -> mayJoin.test(hello.sender().from())
                                && hello.replica()
                                        .filter(learner -> isPrepared(learner, order))
                                        .isPresent()));
    }

    /**
     * A learner must have saved the order, or an older one could still delete its folder. And it must have built
     * its state, because it may be asked to lead at once.
     */
    private boolean isPrepared(Hello.Replica learner, ShardOrder order) {
        return hasSaved(learner, order)
                && !learner.suspended()
                && learner.appliedIndex() >= Math.min(applied.get(), node.log().configurationIndex());
    }

    /**
     * Until a learner has saved the order, its folder may be one that the shard has left, and must stay as it is.
     */
    boolean mayReplicateTo(NodeId member) {
        return !node.configuration().isLearner(member)
                || node.peers()
                        .lastHello(member)
                        .flatMap(Hello::replica)
                        .filter(learner -> hasSaved(learner, order()))
                        .isPresent();
    }

    private static boolean hasSaved(Hello.Replica learner, ShardOrder order) {
        return learner.revision().orElse(-1L) >= order.revision();
    }

    private boolean hasMembersOf(ShardOrder order) {
        Configuration now = node.configuration();
        return !now.isJoint()
                && now.members().size() == order.nodes().size()
                && now.voters().containsAll(order.nodes());
    }

    /** Allows only to renew a voter, because the leader would take any other change back. */
    Optional<String> objectionTo(AdminRequest.Members change) {
        boolean onlyRenews = change.add().isEmpty()
                && change.promote().isEmpty()
                && change.demote().isEmpty()
                && change.remove().isEmpty();
        return onlyRenews
                ? Optional.empty()
                : Optional.of(
                        node.settings().group() + " is a shard: move it with client.sh shard drain or shard balance");
    }

    Alarm namingShard(Alarm alarm) {
        return new Alarm(
                alarm.name(),
                alarm.critical(),
                alarm.problem(),
                ShardSet.adviceFor(node.settings().group(), alarm.nextStep()));
    }

    void report(List<Alarm> alarms) {
        succession.seek();
        Configuration now = node.configuration();
        Usage usage = applied.usage();
        boolean isCommitted = node.log().configurationIndex() <= node.commitIndex();
        host.report(
                new ShardReport(
                        node.settings().group(),
                        node.id(),
                        node.currentTerm(),
                        node.history().position(),
                        order(),
                        isCommitted && logged().isPresent(),
                        isCommitted && logged().filter(this::hasMembersOf).isPresent(),
                        now.members().keySet().stream().filter(now::isVoter).toList(),
                        now.members().keySet().stream().filter(this::isSilent).toList(),
                        applied.get(),
                        applied.generation(),
                        usage.usedBytes(),
                        usage.onDisk().usedBytes(),
                        alarms.stream().filter(Alarm::critical).map(Alarm::name).toList()),
                succession.fate());
    }

    private boolean isSilent(NodeId member) {
        return !member.equals(node.id())
                && (node.peers().isQuiet(member) || node.configuration().isSetBack(member));
    }
}
