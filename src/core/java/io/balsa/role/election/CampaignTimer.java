package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.state.Node;
import io.balsa.role.time.ElectionTimeout;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Watches the leader on behalf of a follower, and chooses the moment at which the follower begins to campaign. It
 * makes elections early and rare, and lets the preferred server win them. A candidate votes for itself, so that moment
 * never comes while a promise binds the server.
 */
@InternalApi
public final class CampaignTimer {
    private static final int TIMEOUTS_BEFORE_LAST_RESORT = 4;

    /** Several voters may have longer logs than the first in line. They go by name, so that they split no vote. */
    private static final Duration BETWEEN_RIVALS = Duration.ofMillis(20);

    private final Node node;
    private boolean waitedAfterPause;
    private boolean deferredToPreferred;
    private int timeoutsInARow;
    private long leaderHeard;

    /** Whether the leader's connection has ended since its last message. */
    private boolean closed;

    /** Whether the leader has asked for pre-votes, after which it never leads in this term again. */
    private boolean steppedDown;

    /** Whether the timer fires before the election timeout. */
    private boolean isEarly;

    /** Whether the pulses of the leader's node replace its heartbeats, so that no timer runs. */
    private boolean vouched;

    public CampaignTimer(Node node) {
        this.node = node;
    }

    /** The leader was heard: restarts the election timer, unless it has stepped down since it sent the message. */
    public void onLeaderHeard(NodeId leader) {
        if (steppedDown) {
            return;
        }
        leaderHeard = node.clock().now();
        forgetDoubts();
        if (!vouched) {
            node.clock().armElection(isFirstInLine(leader), leaderHeard);
        }
    }

    private void forgetDoubts() {
        waitedAfterPause = false;
        deferredToPreferred = false;
        timeoutsInARow = 0;
        closed = false;
        isEarly = false;
    }

    /**
     * Stops the timer while pulses show that the leader leads, and then starts it from the last pulse. Returns whether
     * they do.
     */
    public boolean relyOnPulses(NodeId leader) {
        leaderHeard = lastHeard(leader);
        boolean before = vouched;
        vouched = !steppedDown && node.peers().vouchFor(leader).leadsIn(node.currentTerm());
        if (vouched && !before) {
            forgetDoubts();
            node.clock().stopElection();
        } else if (before && !vouched && !isEarly) {
            node.clock().armElection(isFirstInLine(leader), leaderHeard);
        }
        return vouched;
    }

    public boolean isLeaderVouchedFor() {
        return vouched;
    }

    private long lastHeard(NodeId leader) {
        return vouched ? Math.max(leaderHeard, node.peers().vouchFor(leader).heardAt()) : leaderHeard;
    }

    /**
     * The leader may be dead, so the first in line asks for pre-votes at once. If only this link has failed, the other
     * voters still hear the leader, and refuse.
     */
    public void onConnectionClosed(NodeId leader) {
        closed = !vouched;
        if (closed && isFirstInLine(leader)) {
            campaignEarly(Duration.ZERO);
        }
    }

    /**
     * This server has just stepped down. The answers of its followers may only be late, and then nobody else would
     * campaign for a whole timeout. So it asks for pre-votes after one heartbeat interval.
     */
    public void onMajorityLost() {
        campaignEarly(node.clock().timing().heartbeat());
    }

    /**
     * The leader asks for pre-votes, so it leads no longer. If it hears the answers, it wins again, so the first in
     * line waits for a round trip and a heartbeat interval before it campaigns. Promises to the leader remain in force.
     */
    public void onLeaderCampaigns(NodeId leader) {
        steppedDown = true;
        if (isFirstInLine(leader)) {
            campaignEarly(node.clock()
                    .timing()
                    .heartbeat()
                    .plusNanos(node.peers().link(leader).latestDelay()));
        }
    }

    private boolean isLeaderGone() {
        return closed || steppedDown;
    }

    /** A candidate lacks entries of this server. If the leader is gone, this server takes its turn. */
    public void onCandidateBehind() {
        if (isLeaderGone() && node.replica().priority() > 0) {
            SortedSet<NodeId> voters = node.configuration().voters();
            campaignEarly(BETWEEN_RIVALS.multipliedBy(
                    voters.size() > 3 ? voters.headSet(node.id()).size() : 0));
        }
    }

    private void campaignEarly(Duration wait) {
        if (!isEarly) {
            isEarly = true;
            node.clock().armEarlyElection(wait);
        }
    }

    /** Publishes an event if this message of the leader comes late. Call it before {@link #onLeaderHeard}. */
    public void reportIfLate(NodeId leader) {
        Timing timing = node.clock().timing();
        if (!vouched
                && !node.clock().isWithin(timing.lateAfter(), leaderHeard)
                && !node.clock().isWithin(Pace.lateAfter(timing, node.peers().majorityDelayOf(leader)), leaderHeard)) {
            node.recorder().heartbeatLate(leader, Duration.ofMillis(node.clock().millisSince(leaderHeard)));
        }
    }

    /** Whether the leader was heard within the minimum election timeout (§6). */
    public boolean hears(NodeId leader) {
        // Only the leader's own delay counts, so that a slow follower does not hold up the election of a quick one.
        long delay = node.peers().majorityDelayOf(leader);
        return !isLeaderGone()
                && node.clock()
                        .isWithin(
                                ElectionTimeout.forDelay(node.clock().timing(), delay)
                                        .min(),
                                lastHeard(leader));
    }

    /** Describes for how long the leader has not been heard. */
    public String silenceOf(NodeId leader) {
        if (steppedDown) {
            return leader + " has stepped down";
        }
        return closed
                ? "the connection from " + leader + " has closed"
                : "silence of " + leader + " for " + node.clock().millisSince(leaderHeard) + " ms";
    }

    /**
     * Whether this server lets this election timeout pass, because it may lead only to hand over. It campaigns as a
     * last resort: when an eligible voter is up but has not been elected for several timeouts, for instance because its
     * log is shorter.
     */
    public boolean leavesItToOthers() {
        if (node.replica().eligibility(node.id()).mayLead()) {
            return false;
        }
        timeoutsInARow++;
        return timeoutsInARow <= TIMEOUTS_BEFORE_LAST_RESORT
                || node.configuration().members().keySet().stream().noneMatch(this::isUpAndEligible);
    }

    private boolean isUpAndEligible(NodeId member) {
        return node.configuration().isVoter(member)
                && node.peers().worksBothWays(member)
                && node.replica().eligibility(member).mayLead();
    }

    /**
     * Returns true, and restarts the election timer, if this server should wait once more before it campaigns. There
     * are three reasons. An election must wait until no promise binds this server. If the timer fired much too
     * late, this process was paused, and the leader's messages may still be in the mailbox. And if a voter with a
     * higher priority is up, that voter gets the first chance.
     */
    public boolean waitsOnceMore(Optional<NodeId> leader) {
        Duration promise = node.remainingPromise();
        if (isEarly) {
            if (!promise.isZero()) {
                node.clock().armEarlyElection(promise.plusMillis(1));
            }
            return !promise.isZero();
        }
        if (!promise.isZero()) {
            node.clock().armElection(); // a promise from before the start may be longer than the timeout
            return true;
        }
        if (node.clock().isElectionLate() && !waitedAfterPause) {
            waitedAfterPause = true;
            node.clock().armElectionAfterPause();
            return true;
        }
        if (!deferredToPreferred && isAnotherPreferred(leader)) {
            deferredToPreferred = true;
            node.clock().armElection();
            return true;
        }
        return false;
    }

    /**
     * Whether this server is to be the first candidate when the leader fails. Of the voters that are up and may lead,
     * that is the one with the highest priority; among equals, the next after the leader in the order of their names.
     */
    private boolean isFirstInLine(NodeId from) {
        Configuration configuration = node.configuration();
        NodeId first = from;
        int highest = 0;
        NodeId next = from;
        for (int left = configuration.voters().size(); left > 0; left--) {
            next = configuration.voterAfter(next).orElse(from);
            int priority = next.equals(from) ? 0 : priorityOf(next);
            first = priority > highest ? next : first;
            highest = Math.max(highest, priority);
        }
        return first.equals(node.id());
    }

    /** A slow voter has a long election timeout, so it counts only when the election does not wait for that. */
    private int priorityOf(NodeId voter) {
        if (!isLeaderGone() && !isQuick(voter)) {
            return 0;
        } else if (voter.equals(node.id())) {
            return node.replica().priority();
        }
        return node.peers().mayLead(voter) ? node.peers().link(voter).priority() : 0;
    }

    private boolean isQuick(NodeId server) {
        return node.peers().majorityDelayOf(server)
                <= ElectionTimeout.harmlessDelay(node.clock().timing());
    }

    /**
     * Whether a voter with a higher configured priority is up. If so, this server lets one election timeout pass, so
     * that the other can become leader.
     */
    private boolean isAnotherPreferred(Optional<NodeId> leader) {
        int own = node.replica().priority();
        return node.peers()
                .isAnyPreferred(
                        own, peer -> node.log().configuration().isVoter(peer) && !leader.equals(Optional.of(peer)));
    }
}
