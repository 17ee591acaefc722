package io.balsa.role.membership;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest.ChangeMembers;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import io.balsa.role.membership.CatchUp.Verdict;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.LeaderLog;
import io.balsa.role.replication.Progress;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Changes the members of the cluster on the leader (§6, thesis §4). There is one change at a time, and none before an
 * entry of the leader's own term is committed: until then an earlier change may still be undecided (Ongaro 2015).
 *
 * <p>If the leader fails during a change, the next leader completes what is in the log: a joint configuration is always
 * followed by the new one. Steps that are not in the log yet are not taken.
 */
@InternalApi
public final class Reconfiguration {
    private static final int MOST_EQUAL_REQUESTS = 64;

    private final Node node;
    private final Followers followers;
    private final LeaderLog log;
    private final Replica.Upkeep upkeep;
    private Optional<PendingChange> pending = Optional.empty();

    public Reconfiguration(Node node, Followers followers, LeaderLog log, Replica.Upkeep upkeep) {
        this.node = node;
        this.followers = followers;
        this.log = log;
        this.upkeep = upkeep;
    }

    /**
     * A change that an operator has asked for.
     *
     * @param requests the first request, and the equal ones that have come since
     * @param change the part of the change that is still to be done
     * @param newcomers the catch-up of the servers that are to become voters
     */
    private record PendingChange(
            Deque<ChangeMembers> requests, MembershipChange change, Map<NodeId, CatchUp> newcomers) {
        Members members() {
            return requests.getFirst().members();
        }

        /**
         * Adds an equal request, which gets the same answer when the change ends. If too many wait, the oldest one is
         * dropped without an answer.
         */
        void join(ChangeMembers request) {
            if (!requests.contains(request)) {
                requests.addLast(request);
            }
            if (requests.size() > MOST_EQUAL_REQUESTS) {
                requests.removeFirst();
            }
        }
    }

    /**
     * Handles an operator's request for other members. A request for a change that is under way waits for that change,
     * and a request for a change that is already made succeeds.
     */
    public void request(ChangeMembers request) {
        node.recorder().adminRequested(request, request.members().toString());
        if (pending.isPresent() && pending.get().members().equals(request.members())) {
            pending.get().join(request);
        } else {
            begin(request);
        }
    }

    private void begin(ChangeMembers request) {
        Optional<MembershipChange> change = MembershipChange.parse(request.members());
        Optional<Refusal> refusal = change.map(this::refusal)
                .orElse(Optional.of(Refusal.SENSELESS))
                .or(() -> upkeep.objectionToChange(request.members()).map(reason -> Refusal.SENSELESS));
        if (refusal.isPresent()) {
            request.replyTo().tell(answer(request, refusal));
        } else {
            Deque<ChangeMembers> requests = new ArrayDeque<>(List.of(request));
            pending = change.map(accepted -> new PendingChange(requests, accepted, new TreeMap<>()));
        }
    }

    /**
     * Appends the next configuration, if the one before is committed.
     *
     * @return whether another configuration could have been appended, but no change of members was due
     */
    public boolean proceed() {
        if (!isSettled() || node.isStorageFull()) {
            return false;
        }
        Configuration now = node.log().configuration();
        Optional<NodeId> setBack = followers.newlySetBack();
        if (now.isJoint()) {
            append(now.completed());
        } else if (setBack.isPresent()) {
            append(now.settingBack(setBack.get()));
        } else if (pending.isPresent()) {
            advance(pending.get(), now);
        } else {
            return true;
        }
        return false;
    }

    /**
     * Appends the next configuration of a change that no operator waits for. Call it only while this {@link #isIdle}.
     */
    public void step(MembershipChange change) {
        append(change.next(node.log().configuration(), storageIds()));
    }

    /** Appends the new addresses of members that have moved. Votes and data folders stay as they are. */
    public void recordAddresses() {
        SortedMap<NodeId, String> moved = node.peers().addresses().moved();
        if (moved.isEmpty() || !isIdle()) {
            return;
        }
        Configuration now = node.configuration();
        SortedMap<NodeId, String> members = new TreeMap<>(now.members());
        members.putAll(moved);
        append(now.withMembers(members));
    }

    /** Whether a configuration may be appended for another reason than an operator's change of members. */
    public boolean isIdle() {
        return pending.isEmpty() && isBetweenSteps();
    }

    /** Whether a configuration with the same members may be appended. A pending change goes on from that one. */
    public boolean isBetweenSteps() {
        return isSettled() && !node.log().configuration().isJoint() && !node.isStorageFull() && !isLeaving();
    }

    /** Whether a configuration in which the leader is no voter has been committed. */
    public boolean isLeaderRemoved() {
        return isSettled() && isLeaving();
    }

    /**
     * Whether the leader is no voter of its newest configuration. It then accepts no more commands and steps down when
     * everything is committed.
     */
    public boolean isLeaving() {
        return !node.memberStatus().isVoter();
    }

    /** This server no longer leads, so the outcome of a pending change is unknown, unless it was just completed. */
    public void end() {
        Configuration now = node.log().configuration();
        pending.ifPresent(pendingChange -> {
            boolean done = isSettled()
                    && !now.isJoint()
                    && pendingChange.change().next(now, storageIds()).equals(now);
            complete(pendingChange, done ? Optional.empty() : Optional.of(Refusal.LEADERSHIP_LOST));
        });
    }

    private boolean isSettled() {
        return log.hasCommittedFirst() && node.log().configurationIndex() <= node.commitIndex();
    }

    private Optional<Refusal> refusal(MembershipChange change) {
        if (pending.isPresent()) {
            return Optional.of(Refusal.UNDER_WAY);
        } else if (!isSettled() || node.log().configuration().isJoint()) {
            return Optional.of(Refusal.NOT_READY); // this may be the same change, which an earlier leader has begun
        } else if (node.isStorageFull() || node.log().isBacklogged()) {
            return Optional.of(Refusal.NO_ROOM);
        }
        boolean noLeaderLeft = change.votersAfter(node.configuration()).stream()
                .allMatch(voter -> !voter.equals(node.id())
                        && !node.replica().eligibility(voter).mayLead());
        return change.refusal(node.log().configuration(), node.log()::wasMember)
                .or(() -> noLeaderLeft ? Optional.of(Refusal.SENSELESS) : Optional.empty())
                .or(() -> objection(change).map(reason -> Refusal.NOT_CAUGHT_UP));
    }

    /** Returns why one of the servers that are to become members or voters must not. */
    private Optional<String> objection(MembershipChange change) {
        Stream<NodeId> joining = Stream.concat(change.add().keySet().stream(), change.renew().stream());
        return Stream.concat(
                        joining.map(upkeep::objectionToJoining),
                        change.promote().stream().map(upkeep::objectionToVote))
                .flatMap(Optional::stream)
                .findFirst();
    }

    boolean isProven(NodeId learner) {
        return upkeep.isProven(learner);
    }

    private void advance(PendingChange pendingChange, Configuration now) {
        Configuration next = pendingChange.change().next(now, storageIds());
        Verdict verdict = judge(pendingChange, now);
        boolean noQuorum = !pendingChange.members().withoutQuorum()
                && !pendingChange.change().hasQuorum(now, followers.reachableMembers());
        if (next.equals(now)) {
            complete(pendingChange, Optional.empty());
        } else if (verdict == Verdict.TOO_SLOW) {
            complete(pendingChange, Optional.of(Refusal.NOT_CAUGHT_UP));
        } else if (noQuorum && hearsPresentVoters()) {
            complete(pendingChange, Optional.of(Refusal.NO_QUORUM));
        } else if (!noQuorum && verdict == Verdict.CAUGHT_UP) {
            pending = Optional.of(new PendingChange(
                    pendingChange.requests(), pendingChange.change().renewed(now), pendingChange.newcomers()));
            append(next);
        }
    }

    /**
     * Whether the leader has recently heard a majority of the present voters. If it has not, the leader itself may have
     * been paused, so the silence of the future voters proves nothing. A change then waits until the leader hears the
     * voters again, or steps down.
     */
    private boolean hearsPresentVoters() {
        return node.clock().isWithin(node.clock().timing().quietAfter(), followers.quorumHeard());
    }

    /** Judges whether the future voters have caught up; the slowest one decides. */
    private Verdict judge(PendingChange pendingChange, Configuration now) {
        Verdict all = Verdict.CAUGHT_UP;
        for (NodeId newcomer : pendingChange.change().awaited(now)) {
            Verdict verdict = judge(pendingChange, newcomer);
            all = verdict.compareTo(all) > 0 ? verdict : all;
        }
        return all;
    }

    /** Begins to judge whether a future voter keeps up. */
    public CatchUp beginCatchUp() {
        Settings.Membership settings = node.settings().membership();
        CatchUp.Limits limits = new CatchUp.Limits(
                settings.catchUpRounds(), node.clock().electionTimeout().max(), settings.catchUpTimeout());
        return new CatchUp(limits, node.clock().now(), node.log().last().index());
    }

    private Verdict judge(PendingChange pendingChange, NodeId newcomer) {
        if (newcomer.equals(node.id())) {
            return Verdict.WAIT; // it was told to replace itself, has given up its vote, and steps down next
        }
        long now = node.clock().now();
        long last = node.log().last().index();
        Progress progress = followers.get(newcomer);
        CatchUp catchUp = pendingChange.newcomers().computeIfAbsent(newcomer, absent -> beginCatchUp());
        boolean reachable = followers.reachableMembers().contains(newcomer)
                && progress.storage().isPresent();
        if (reachable) {
            catchUp.noteReachable();
        } else {
            catchUp.noteSilent(now, last);
        }
        Verdict verdict = catchUp.judge(now, progress.matchIndex(), last);
        if (verdict != Verdict.CAUGHT_UP) {
            return upkeep.objectionToJoining(newcomer).isPresent() ? Verdict.TOO_SLOW : verdict;
        } else if (!catchUp.wasReachable() || upkeep.objectionToVote(newcomer).isPresent()) {
            return Verdict.TOO_SLOW;
        } else if (reachable && isProven(newcomer)) {
            return Verdict.CAUGHT_UP;
        }
        return catchUp.isOverdue(now) ? Verdict.TOO_SLOW : Verdict.WAIT;
    }

    /** The ids of the data folders that the voters and the learners are known by. */
    private SortedMap<NodeId, Long> storageIds() {
        SortedMap<NodeId, Long> known = node.storageIdsOfVoters();
        followers.ids().stream()
                .filter(node.log().configuration()::isLearner)
                .forEach(learner -> followers.get(learner).storage().ifPresent(storage -> known.put(learner, storage)));
        return known;
    }

    public void append(Configuration next) {
        node.logger().info("{} changes the configuration to {}", node.id(), next);
        log.append(List.of(new Payload.Reconfigure(next)));
    }

    private void complete(PendingChange pendingChange, Optional<Refusal> refusal) {
        pending = Optional.empty();
        for (ChangeMembers request : pendingChange.requests()) {
            request.replyTo().tell(answer(request, refusal));
        }
    }

    private MembersChanged answer(ChangeMembers request, Optional<Refusal> refusal) {
        Optional<String> reason = refusal.filter(Refusal.NOT_CAUGHT_UP::equals)
                .flatMap(notCaughtUp -> MembershipChange.parse(request.members()))
                .flatMap(this::objection)
                .or(() -> refusal.filter(Refusal.SENSELESS::equals)
                        .flatMap(senseless -> upkeep.objectionToChange(request.members())));
        Optional<Boolean> discovery = node.settings().membership().discovery().map(used -> true);
        return new MembersChanged(request.request(), node.log().configurationIndex(), refusal, reason, discovery);
    }
}
