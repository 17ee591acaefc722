package io.balsa.shard;

import io.balsa.machine.SessionMachine;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.Usage;
import io.balsa.machine.version.SupportedVersions;
import io.balsa.measure.StallTimer;
import io.balsa.model.Allotment;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.ShardOrder;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.Members;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.replica.Answers;
import io.balsa.role.replica.Placement;
import io.balsa.role.replica.QuotaPool;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What the server of a shard does beyond any other: it follows the orders of the main group, and reports on
 * them.
 */
final class ShardReplica implements Placement {
    private final Node node;
    private final AppliedIndex applied;
    private final LocalShard host;
    private final long startedAt;

    private final FormerReplica former;
    private final StallTimer progress = new StallTimer();
    private BooleanSupplier news = () -> true;

    /** Why the move could not go on when this server last led. */
    private Optional<String> obstacle = Optional.empty();

    ShardReplica(Node node, AppliedIndex applied, LocalShard host) {
        this.node = node;
        this.applied = applied;
        this.host = host;
        this.former = new FormerReplica(node, host);
        this.startedAt = node.clock().now();
        long stored = node.log().last().index();
        host.isEmptyWhen(() -> applied.get() >= stored
                && applied.usage().usedBytes() + applied.usage().onDisk().usedBytes() == 0);
    }

    /**
     * Returns the revision under which this server may be given a vote. It has none just after its start: it could
     * not vote yet, so the hand-over that often follows a promotion would fail, and block the shard meanwhile.
     */
    @Override
    public Optional<Long> savedRevision() {
        return node.clock().isWithin(node.clock().timing().electionMin(), startedAt)
                ? Optional.empty()
                : Optional.of(host.order().revision());
    }

    @Override
    public double share() {
        return host.share();
    }

    @Override
    public Optional<OwnKeys> ownKeys() {
        return Optional.of(host.ownKeys());
    }

    @Override
    public Optional<QuotaPool> pool(Allotment.Resource resource) {
        return Optional.of(host.pool(resource));
    }

    @Override
    public int priority() {
        return order().priorityOf(node.id());
    }

    /**
     * Whether the leadership would stay with this peer. Its greeting does not tell, because that may still have the
     * priority of the order before.
     */
    @Override
    public boolean isToLead(NodeId peer) {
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
    @Override
    public Optional<Sharding> next() {
        ShardOrder given = host.order();
        boolean isNewer =
                logged().map(order -> given.revision() > order.revision()).orElse(true);
        return isNewer
                ? Optional.of(Sharding.ofShard(given)
                        .owning(node.configuration().decisions().sharding().ownKeys()))
                : Optional.empty();
    }

    @Override
    public Optional<Replica.Destination> destination(Replica.Upkeep leader) {
        Optional<ShardOrder> open = logged().filter(order -> !hasMembersOf(order));
        obstacle = open.flatMap(order -> order.nodes().stream()
                .filter(node.configuration()::isLearner)
                .flatMap(learner -> leader.objectionToVote(learner).or(() -> unsupportedBy(learner)).stream())
                .findFirst());
        return open.map(order -> new Replica.Destination(
                order.nodes(),
                host.addresses(),
                host.zones(),
                hello -> unsupportedBy(hello.sender().from()).isEmpty()
                        && hello.replica()
                                .filter(learner -> isPrepared(learner, order))
                                .isPresent()));
    }

    /** Such a learner gets no entries, because it would misread them, or exit with all its other groups. */
    private Optional<String> unsupportedBy(NodeId learner) {
        return node.peers()
                .lastHello(learner)
                .flatMap(Hello::replica)
                .flatMap(other -> new SupportedVersions(other.versions())
                        .objectionTo(node.configuration().decisions()))
                .map(reason -> "on " + learner + ", " + reason)
                .or(() -> host.codeDifference(learner));
    }

    @Override
    public Optional<List<MachineCode>> codeOfHosts() {
        return host.codeOfHosts();
    }

    /**
     * A learner must have saved the order, or an older one could still delete its folder. And it must have built
     * its state, because it may be asked to lead at once.
     */
    private boolean isPrepared(Hello.Replica learner, ShardOrder order) {
        return hasSaved(learner, order)
                && learner.appliedIndex() >= Math.min(applied.get(), node.log().configurationIndex());
    }

    /**
     * Until a learner has saved the order, its folder may be one that the shard has left, and must stay as it is.
     */
    @Override
    public boolean mayReplicateTo(NodeId member) {
        boolean hasOrder = node.peers()
                .lastHello(member)
                .flatMap(Hello::replica)
                .filter(learner -> hasSaved(learner, order()))
                .isPresent();
        return unsupportedBy(member).isEmpty()
                && (hasOrder || !node.configuration().isLearner(member));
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
    @Override
    public Optional<String> objectionTo(Members change) {
        boolean onlyRenews = change.add().isEmpty()
                && change.promote().isEmpty()
                && change.demote().isEmpty()
                && change.remove().isEmpty();
        return onlyRenews
                ? Optional.empty()
                : Optional.of(
                        node.settings().group() + " is a shard: move it with client.sh shard drain or shard balance");
    }

    @Override
    public AdminReply list(AdminRequest request) {
        return new AdminReply.ShardList(request.request(), List.of(), List.of(), false);
    }

    @Override
    public AdminReply move(AdminRequest.MoveShards request, Predicate<Sharding> append) {
        return Answers.refused(request, node.settings().group() + " is a shard; ask the main group");
    }

    @Override
    public void tick(List<Alarm> alarms) {
        news = host.newsFromNowOn(applied.date() != SessionMachine.NEVER);
        former.seek();
        host.report(report(alarms), former.fate(alarms));
    }

    @Override
    public boolean hasWork() {
        return savedRevision().isEmpty()
                || next().isPresent()
                || !hasMembersOf(order())
                || host.successor().isPresent();
    }

    @Override
    public BooleanSupplier news() {
        return news;
    }

    private ShardReport report(List<Alarm> alarms) {
        boolean replaying = Placement.isReplaying(node, applied)
                && alarms.stream().map(Alarm::name).noneMatch(Alarm.POISON_COMMAND::equals);
        Configuration now = node.configuration();
        Usage usage = applied.usage();
        boolean isCommitted = node.log().configurationIndex() <= node.commitIndex();
        return new ShardReport(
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
                critical(alarms),
                replaying ? Optional.of(true) : Optional.empty(),
                obstacle,
                Optional.of(node.committedConfiguration().decisions().version(Digests.MAIN)));
    }

    /** A stall counts as an alarm, unless one explains it. A learner may take long to read its snapshot. */
    private List<String> critical(List<Alarm> alarms) {
        List<String> names =
                alarms.stream().filter(Alarm::critical).map(Alarm::name).toList();
        progress.update(
                host.view().isLeader() ? node.log().last().index() : node.commitIndex(),
                applied.get(),
                node.clock().now());
        boolean isStalled = progress.stall().isPresent();
        return names.isEmpty() && isStalled && node.memberStatus().isVoter() ? List.of(ShardHealth.STALLED) : names;
    }

    private boolean isSilent(NodeId member) {
        return !member.equals(node.id())
                && (!node.peers().worksBothWays(member) || node.configuration().isSetBack(member));
    }
}
