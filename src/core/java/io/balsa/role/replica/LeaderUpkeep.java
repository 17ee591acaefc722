package io.balsa.role.replica;

import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Local;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** What a leader appends for the replicas of all members, and in which order. */
final class LeaderUpkeep implements Replica.Upkeep {
    private final Node node;
    private final LocalReplica own;
    private final AppliedIndex applied;
    private final Replica.Proposer leader;
    private final VerificationSchedule schedule;
    private final LearnerCheck learners;
    private final DateStamps dates;
    private final AbandonedWaiters waiters;

    /** The {@link LocalReplica#changes} at which the allotment was last found right. Only they bring new offers. */
    private long allottedAt = -1;

    private long snapshotAskedAt;
    private long snapshotAskedFor = -1;

    LeaderUpkeep(Node node, LocalReplica own, AppliedIndex applied, Replica.Proposer leader) {
        this.node = node;
        this.own = own;
        this.applied = applied;
        this.leader = leader;
        this.schedule = new VerificationSchedule(node, own.digestCheck, this::propose);
        this.learners = new LearnerCheck(node, own, schedule);
        this.dates = new DateStamps(node, own.clocks, applied, leader);
        this.waiters = new AbandonedWaiters(node, applied, this::propose);
    }

    /** Appends an entry, unless this leader's machine fails on a command and so could not apply the entry. */
    private boolean propose(Payload payload) {
        return !own.poison.isBlocked() && leader.propose(payload);
    }

    @Override
    public Optional<Configuration> firstConfiguration(Configuration newest) {
        Optional<Configuration> first = node.log().holdsConfiguration()
                ? NextGeneration.begin(node, newest).or(() -> belowFloor(newest))
                : Optional.of(own.quotas.first(own.versions.first(newest.atFormatLevel(own.levels.first()))));
        return first.map(this::atFloor)
                .map(next -> own.versions.withOwnKeys(next, own.placement).orElse(next));
    }

    private static Optional<Configuration> belowFloor(Configuration newest) {
        return Optional.of(newest).filter(any -> newest.rules().isBelowFloor());
    }

    /** No member is asked, because each that this leader admits can read the floor. */
    private Configuration atFloor(Configuration next) {
        return next.rules().isBelowFloor() ? own.quotas.agreed(next.atFormatLevel(FormatLevel.FLOOR)) : next;
    }

    @Override
    public void proceed() {
        Configuration now = node.configuration();
        Optional<Configuration> withKeys = own.versions.withOwnKeys(now, own.placement);
        if (own.levels.isAheadOf(now)) {
            leader.appendConfiguration(own.quotas.agreed(now.atFormatLevel(own.levels.agreed())));
        } else if (withKeys.isPresent()) {
            leader.appendConfiguration(withKeys.get());
        } else {
            own.versions.raised(now, own.placement).ifPresent(leader::appendConfiguration);
        }
    }

    /**
     * Does the periodic work. A leader with a damaged state only keeps the log time, so that its log stops growing and
     * its successor can catch up.
     */
    @Override
    public void tick() {
        keepTime();
        if (own.refill.damage().isEmpty()) {
            keepQuota();
            keepShards();
            keepReplicas();
            keepPurges();
            learners.tick();
            dates.tick();
            waiters.tick();
        }
    }

    @Override
    public long untilWork() {
        if (own.store.damagedSnapshot() >= 0 || isEntryWanted()) {
            return 0;
        }
        SortedMap<NodeId, Hello.Replica> heard = own.others.ofMembers();
        heard.keySet().removeIf(member -> !node.peers().worksBothWays(member));
        return Math.min(
                Math.min(leader.untilEntryFor(applied.nextExpiry()), schedule.untilComparison(heard)),
                Math.min(dates.untilWork(), waiters.untilWork()));
    }

    @Override
    public boolean prepareForCommands() {
        return dates.prepare();
    }

    @Override
    public boolean awaitsRoom(List<Payload> request, long unappliedBytes) {
        return own.quotas.awaitsRoom(request, unappliedBytes);
    }

    @Override
    public long withheldRoom() {
        return own.quotas.withheld();
    }

    @Override
    public void onAbandoned(Local.Abandoned found) {
        waiters.onFound(found);
    }

    /**
     * Appends an empty entry when the time has come for something in the state to expire, and the log has no entry of
     * that time yet. All servers remove it when they apply this entry, so they do it at the same index.
     *
     * <p>Until then, such entries hand the time that has passed to the next leader; see {@code LeaderTime}.
     */
    private void keepTime() {
        if (leader.untilEntryFor(applied.nextExpiry()) == 0) {
            propose(new Payload.NoOp());
        }
    }

    /** A member that purges its files needs an entry after its last snapshot, even in an idle group. */
    private void keepPurges() {
        if (isEntryWanted()) {
            propose(new Payload.NoOp());
        }
    }

    private boolean isEntryWanted() {
        return Stream.concat(
                        own.purge.wantedEntry().stream(),
                        own.others
                                .otherMembers()
                                .flatMap(id -> own.others.of(id).flatMap(Hello.Replica::wantedEntry).stream()))
                .anyMatch(index -> index == node.log().last().index() + 1);
    }

    private void keepQuota() {
        if (allottedAt == own.changes()) {
            return;
        }
        Configuration next = own.quotas.agreed(node.configuration());
        if (next.decisions().allotment().isPresent() && next.equals(node.configuration())) {
            allottedAt = own.changes();
        }
        boolean mayChange =
                next.decisions().allotment().isPresent() ? leader.mayChangeAllotment() : leader.mayReconfigure();
        if (!next.equals(node.configuration()) && mayChange && propose(new Payload.Reconfigure(next))) {
            own.quotas.logChange(next.decisions());
        }
    }

    private void keepShards() {
        if (leader.mayReconfigure()) {
            own.placement.next().ifPresent(this::decide);
        }
    }

    /** No machine applies such an entry, so shards can move even while one fails on a command. */
    private boolean decide(Sharding next) {
        Configuration now = node.configuration();
        return leader.propose(new Payload.Reconfigure(now.with(now.decisions().with(next))));
    }

    /**
     * Provides the snapshots that members need for a refill, or else compares the replicas when that is due. The
     * transfer to a member that is silent for a moment goes on, but no new snapshot is taken for that member.
     */
    private void keepReplicas() {
        SortedMap<NodeId, Hello.Replica> others = own.others.ofMembers();
        leader.setSnapshotsWantedAfter(
                follower -> others.containsKey(follower) ? others.get(follower).refillAfter() : -1);
        others.keySet().removeIf(member -> !node.peers().worksBothWays(member));
        long wanted = others.values().stream()
                .mapToLong(Hello.Replica::refillAfter)
                .max()
                .orElse(-1);
        if (own.store.damagedSnapshot() >= 0 && !own.isSuspended()) {
            provideSnapshotAfter(own.store.damagedSnapshot());
        }
        if (wanted >= 0) {
            schedule.onRefill();
            provideSnapshotAfter(wanted);
        } else {
            schedule.tick(others);
        }
    }

    private void provideSnapshotAfter(long index) {
        if (node.logCompaction().last().index() > index) {
            return;
        }
        if (node.log().last().index() <= index) {
            propose(new Payload.NoOp());
        } else if (applied.get() > index
                && (index > snapshotAskedFor
                        || !node.clock().isWithin(node.settings().snapshots().retry(), snapshotAskedAt))) {
            snapshotAskedFor = index;
            snapshotAskedAt = node.clock().now();
            node.workers().applier().tell(new Applier.TakeSnapshot());
        }
    }

    @Override
    public Optional<String> objectionToJoining(NodeId peer) {
        return own.versions.isBehind(peer)
                ? Optional.of(peer + LocalReplica.TOO_OLD)
                : own.objectionTo(peer).or(() -> own.machines.objectionTo(peer));
    }

    @Override
    public Optional<String> objectionToVote(NodeId peer) {
        return objectionToJoining(peer).or(() -> learners.objectionTo(peer));
    }

    @Override
    public boolean isProven(NodeId learner) {
        return objectionToVote(learner).isEmpty() && learners.isProven(learner);
    }

    @Override
    public Optional<String> objectionToChange(Members change) {
        return own.placement.objectionTo(change);
    }

    @Override
    public Optional<Replica.Destination> destination() {
        return own.placement.destination(this);
    }

    @Override
    public AdminReply handle(AdminRequest request) {
        if (request instanceof AdminRequest.Skip skip) {
            return skip(skip);
        } else if (request instanceof AdminRequest.Verify) {
            return schedule.verify(request, own.poison.index());
        } else if (request instanceof AdminRequest.Purge purge) {
            return own.purge(purge);
        } else if (request instanceof AdminRequest.ListShards) {
            return own.placement.list(request);
        } else if (request instanceof AdminRequest.MoveShards move) {
            return leader.mayReconfigure() ? own.placement.move(move, this::decide) : Answers.notReady(request);
        } else if (request instanceof AdminRequest.RemoveShards removal) {
            return leader.mayReconfigure() ? own.placement.remove(removal, this::decide) : Answers.notReady(request);
        }
        return Answers.refused(
                request,
                node.id() + " leads, and a refill copies the leader's state; first run "
                        + node.command("leader transfer"));
    }

    /** An operator asks to skip a command. Repeating the request is idempotent. */
    private AdminReply skip(AdminRequest.Skip request) {
        Configuration now = node.configuration();
        if (now.decisions().skipped().contains(request.index())) {
            return Answers.begun(request, node.log().configurationIndex());
        }
        if (!leader.mayReconfigure()) {
            return Answers.notReady(request);
        }
        Optional<String> objection = own.poison.objectionToSkipping(request.index(), own.greeting());
        if (objection.isPresent()) {
            return Answers.refused(request, objection.get());
        } else if (own.clocks.isNeeded() && !own.poison.isBlocked()) {
            return Answers.notReady(request); // a timer may be the cause, which this server learns when it gets there
        }
        node.recorder().adminRequested(request, "skip " + request.index());
        leader.appendConfiguration(now.with(own.poison.skipping(request.index(), now)));
        return Answers.begun(request, node.log().configurationIndex());
    }
}
