package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import io.balsa.role.lease.LeaderLease;
import io.balsa.role.membership.CatchUp;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.Progress;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Transfers the leadership to another server (thesis §3.10), for one of these reasons: an operator has asked for it,
 * this process is about to stop, its disk is full, its disk has stalled ({@code StallDetector}), or a voter
 * with a higher configured priority is ready.
 *
 * <p>The target must have the whole log before it takes over, so the leader stops accepting commands shortly before the
 * transfer. When an operator has asked for the transfer, the leader stops only once the target has nearly all entries,
 * so that clients need not wait for a target that is down or far behind. If the target does not catch up within an
 * election timeout, or then does not take over within the shortest election timeout and the time of its syncs, the
 * transfer fails and this server continues to lead.
 */
@InternalApi
public final class LeadershipTransfer {
    private static final int MOST_DOUBLINGS = 6;
    private static final long TIMEOUTS_BEFORE_PREFERRED = 10;

    /**
     * The target gets time for this many syncs to take over. It needs two, of a file and of its folder, before it asks
     * for votes; the others allow for syncs that are slower than measured.
     */
    private static final int SYNCS_TO_TAKE_OVER = 6;

    private final Node node;
    private final Followers followers;
    private final LeaderLease lease;
    private final StallDetector stallDetector;
    private final List<ActorRef<Local.Resigned>> resignRequests = new ArrayList<>();
    private Optional<PendingTransfer> pending = Optional.empty();
    private OptionalLong closedToCommandsSince = OptionalLong.empty();
    private OptionalLong stallTransferSince = OptionalLong.empty();
    private boolean targetAsked;
    private long targetAskedAt;
    private Duration targetSyncs = Duration.ZERO;
    private int failedAttempts;

    public LeadershipTransfer(Node node, Followers followers, LeaderLease lease, StallDetector stallDetector) {
        this.node = node;
        this.followers = followers;
        this.lease = lease;
        this.stallDetector = stallDetector;
        this.targetAskedAt = node.clock().now();
    }

    /**
     * A transfer that an operator has asked for.
     *
     * @param target the requested voter; empty when any voter may lead next
     * @param catchUp judges whether the target will soon have the whole log
     */
    private record PendingTransfer(AdminRequest.Transfer request, Optional<NodeId> target, CatchUp catchUp) {}

    /** Whether another server has been asked to take over, so that this one may no longer be the leader. */
    public boolean isUnderWay() {
        return targetAsked;
    }

    /** Whether the leader must accept no commands now, so that the target can receive the whole log. */
    public boolean blocksNewCommands() {
        return !resignRequests.isEmpty() || closedToCommandsSince.isPresent() || stallTransferSince.isPresent();
    }

    /**
     * Starts a transfer because this process is about to stop. {@code replyTo} is answered when this server no longer
     * leads.
     */
    public void resign(ActorRef<Local.Resigned> replyTo) {
        resignRequests.add(replyTo);
        proceed();
    }

    /**
     * Handles an operator's request for another leader, either a named one or any.
     */
    public void request(AdminRequest.Transfer request) {
        node.recorder().adminRequested(request, "transfer to " + request.to().orElse("any voter"));
        boolean leadsAlready = request.to().equals(Optional.of(node.id().name())) && !targetAsked && pending.isEmpty();
        Optional<Refusal> refusal = leadsAlready ? Optional.empty() : refusal(request);
        if (leadsAlready || refusal.isPresent()) {
            request.replyTo().tell(answer(request, refusal));
        } else if (pending.isEmpty()
                && target(request)
                        .filter(next -> !node.replica().eligibility(next).mayLead())
                        .isPresent()) {
            request.replyTo().tell(ineligible(request));
        } else if (pending.isEmpty()) {
            targetSyncs =
                    target(request).or(followers::successor).map(this::syncsOf).orElse(Duration.ZERO);
            pending = Optional.of(new PendingTransfer(request, target(request), catchUp()));
            proceed();
        }
    }

    /** Returns the extra time for taking over that the target gets because of the speed of its disk. */
    private Duration syncsOf(NodeId target) {
        Duration sync = Collections.min(List.of(followers.syncTime(target), electionTimeout()));
        return sync.multipliedBy(SYNCS_TO_TAKE_OVER);
    }

    /**
     * The target has nearly all entries when a catch-up round takes at most half the shortest election timeout, apart
     * from its syncs.
     */
    private CatchUp catchUp() {
        Duration enough = node.clock().electionTimeout().min().plus(targetSyncs).dividedBy(2);
        Duration timeout = electionTimeout().plus(targetSyncs);
        CatchUp.Limits limits = new CatchUp.Limits(Integer.MAX_VALUE, enough, timeout);
        return new CatchUp(limits, node.clock().now(), node.log().last().index());
    }

    private Optional<Refusal> refusal(AdminRequest.Transfer request) {
        boolean another = targetAsked || pending.isPresent();
        if (request.to().isPresent() && target(request).isEmpty()) {
            return Optional.of(Refusal.NOT_A_VOTER);
        } else if (isOnlyPossibleLeader()) {
            return Optional.of(Refusal.NOBODY_ELSE);
        }
        return another
                        && pending.filter(transfer -> transfer.request().equals(request))
                                .isEmpty()
                ? Optional.of(Refusal.UNDER_WAY)
                : Optional.empty();
    }

    /** Whether there is no other voter. */
    public boolean isOnlyPossibleLeader() {
        return node.log().configuration().voters().stream().allMatch(node.id()::equals);
    }

    /**
     * This server must stop leading now. If another voter has the whole log, it is asked to take over at once, so that
     * it need not wait for its election timeout.
     */
    public void transferAtOnce() {
        Optional<NodeId> target = followers.successor().filter(this::holdsWholeLog);
        target.filter(best -> !targetAsked).ifPresent(this::transferTo);
    }

    /** Whether this server is ineligible and must stop leading now. */
    public boolean mustStepDown() {
        return switch (node.replica().eligibility(node.id())) {
            case ELIGIBLE, LAST_CHOICE -> false;
            case INELIGIBLE -> true;
            case ONLY_TO_HAND_OVER ->
                followers.successor().map(this::holdsWholeLog).orElse(true);
        };
    }

    private Optional<NodeId> target(AdminRequest.Transfer request) {
        return node.log().configuration().voters().stream()
                .filter(voter -> request.to().equals(Optional.of(voter.name())))
                .findFirst();
    }

    /**
     * Asks the target to take over if it has the whole log.
     *
     * <p>With a full disk the leader tries this one election timeout after its election. The next leader's disk may be
     * full too, so the pause doubles after every failed attempt.
     */
    public void proceed() {
        boolean full = node.isStorageFull() && isRetryDue(1);
        transferIfStalled();
        stopAcceptingIfNearlyCaughtUp();
        if (!targetAsked && !full && !blocksNewCommands() && pending.isEmpty()) {
            preferredVoter().ifPresent(this::transferTo);
        }
        if (targetAsked || (!full && !blocksNewCommands()) || mustCompleteChange()) {
            return;
        }
        Optional<NodeId> target = target();
        if (target.filter(this::holdsWholeLog).isPresent()) {
            transferTo(target.get());
        }
    }

    /**
     * Whether this server is about to stop in the middle of a change of voters. The old voters may have no majority
     * without it, and then no later leader could complete the change (§6).
     */
    private boolean mustCompleteChange() {
        return !resignRequests.isEmpty() && node.log().configuration().isJoint() && !node.isStorageFull();
    }

    /** The voter that is to lead next; empty when it does not answer, is ineligible, or was set back. */
    private Optional<NodeId> target() {
        return pending.flatMap(PendingTransfer::target).or(followers::successor).filter(followers::mayTakeOver);
    }

    /** Stops accepting commands once the target that an operator asked for has nearly all entries. */
    private void stopAcceptingIfNearlyCaughtUp() {
        boolean nearlyCaughtUp = closedToCommandsSince.isEmpty()
                && pending.filter(transfer -> judge(transfer) == CatchUp.Verdict.CAUGHT_UP)
                        .isPresent();
        if (nearlyCaughtUp) {
            closedToCommandsSince = OptionalLong.of(node.clock().now());
        }
    }

    private CatchUp.Verdict judge(PendingTransfer transfer) {
        long match = target().map(next -> followers.get(next).matchIndex()).orElse(-1L);
        return transfer.catchUp()
                .judge(node.clock().now(), match, node.log().last().index());
    }

    /**
     * A voter with a higher configured priority than this server that has the whole log. Empty for ten election
     * timeouts after the election and after a failed attempt, so that the leadership does not keep moving.
     */
    private Optional<NodeId> preferredVoter() {
        if (!isRetryDue(TIMEOUTS_BEFORE_PREFERRED) || followers.ids().stream().noneMatch(this::isPreferred)) {
            return Optional.empty();
        }
        return followers.reachableMembers().stream()
                .filter(voter -> !voter.equals(node.id())
                        && node.log().configuration().voters().contains(voter)
                        && isPreferred(voter))
                .filter(this::holdsWholeLog)
                .max(Comparator.comparingInt(voter -> node.peers().link(voter).priority()));
    }

    private boolean isPreferred(NodeId other) {
        return node.peers().knows(other) && node.replica().defersTo(other);
    }

    /**
     * Whether this many election timeouts have passed since the election or the last attempt. The number doubles with
     * each failed attempt.
     */
    private boolean isRetryDue(long timeouts) {
        return untilRetry(timeouts) == 0;
    }

    private long untilRetry(long timeouts) {
        long pause = electionTimeout().toNanos() * (timeouts << Math.min(failedAttempts, MOST_DOUBLINGS));
        return Math.max(0, pause - (node.clock().now() - targetAskedAt));
    }

    /** Returns the nanoseconds until {@link #proceed} or {@link #expire} may have something to do. */
    public long untilWork() {
        if (targetAsked || pending.isPresent() || blocksNewCommands()) {
            return 0;
        }
        return followers.ids().stream().anyMatch(other -> !node.peers().isQuiet(other) && isPreferred(other))
                ? Math.min(
                        untilRetry(TIMEOUTS_BEFORE_PREFERRED), electionTimeout().toNanos()) // the timeout may shrink
                : Pace.NEVER;
    }

    /**
     * Starts a transfer when this server has stalled, but only if another voter has synced more; otherwise that one
     * would be just as slow.
     */
    private void transferIfStalled() {
        long now = node.clock().now();
        Optional<String> reason = stallDetector.reason(now);
        if (targetAsked || stallTransferSince.isPresent() || reason.isEmpty()) {
            return;
        }
        long least = node.log().durable().index() + 1;
        boolean betterTarget = followers
                .successor()
                .filter(target -> followers.get(target).matchIndex() >= least)
                .isPresent();
        if (betterTarget) {
            node.logger().warn("{} transfers its leadership: {}", node.id(), reason.get());
            stallTransferSince = OptionalLong.of(now);
        }
    }

    /** Ends transfers that have not succeeded in time (thesis §3.10). Call it at every heartbeat. */
    public void expire() {
        Duration shortest = node.clock().electionTimeout().min().plus(targetSyncs);
        if (targetAsked && !node.clock().isWithin(shortest, targetAskedAt)) {
            node.logger().warn("{} continues to lead, because the server it asked has not taken over", node.id());
            targetAsked = false;
            targetSyncs = Duration.ZERO;
            failedAttempts++;
        }
        if (stallTransferSince.isPresent()
                && !node.clock().isWithin(electionTimeout(), stallTransferSince.getAsLong())) {
            stallTransferSince = OptionalLong.empty();
            stallDetector.transferAttempted(node.clock().now());
        }
        boolean failed = closedToCommandsSince.isPresent()
                ? !node.clock().isWithin(shortest, closedToCommandsSince.getAsLong())
                : pending.filter(transfer -> judge(transfer) == CatchUp.Verdict.TOO_SLOW)
                        .isPresent();
        if (failed && !targetAsked) {
            endRequest(Optional.of(Refusal.IN_VAIN));
        }
    }

    private void endRequest(Optional<Refusal> refusal) {
        pending.map(PendingTransfer::request).ifPresent(ended -> ended.replyTo().tell(answer(ended, refusal)));
        pending = Optional.empty();
        closedToCommandsSince = OptionalLong.empty();
    }

    /** This server no longer leads, for whatever reason. Answers the operator and the process that wait for it. */
    public void end() {
        resignRequests.forEach(waiting -> waiting.tell(new Local.Resigned()));
        resignRequests.clear();
        endRequest(Optional.empty());
    }

    private void transferTo(NodeId target) {
        lease.end();
        followers.get(target).countAskedToLead();
        targetAsked = true;
        targetSyncs = syncsOf(target);
        targetAskedAt = node.clock().now();
        if (stallTransferSince.isPresent()) {
            stallTransferSince = OptionalLong.empty();
            stallDetector.transferAttempted(targetAskedAt);
        }
        long term = node.currentTerm();
        node.logger().info("{} hands over to {}", node.id(), target);
        node.peers().tell(target, self -> new TimeoutNow(self, term));
    }

    /** Whether the follower has every entry; if this server's disk is full, every committed entry is enough. */
    private boolean holdsWholeLog(NodeId follower) {
        Progress progress = followers.get(follower);
        long match = progress == null ? -1 : progress.matchIndex();
        return match >= node.log().last().index() || (node.isStorageFull() && match >= node.commitIndex());
    }

    private Duration electionTimeout() {
        return node.clock().electionTimeout().max();
    }

    private Transferred ineligible(AdminRequest.Transfer request) {
        String id = request.to().orElseThrow();
        String reason =
                id + " is suspended, and cannot lead until " + node.command("refill " + id) + " has replaced its state";
        return new Transferred(
                request.request(), node.currentTerm(), Optional.of(Refusal.IN_VAIN), Optional.of(reason));
    }

    private Transferred answer(AdminRequest.Transfer request, Optional<Refusal> refusal) {
        return new Transferred(request.request(), node.currentTerm(), refusal);
    }
}
