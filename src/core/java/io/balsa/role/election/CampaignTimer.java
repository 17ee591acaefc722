package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.state.Node;
import io.balsa.role.time.ElectionTimeout;
import java.time.Duration;
import java.util.Optional;

/**
 * Watches the leader on behalf of a follower, and chooses the moment at which the follower begins to campaign. Safety
 * does not depend on this class. It makes elections early and rare, and lets the preferred server win them.
 */
@InternalApi
public final class CampaignTimer {
    private static final int TIMEOUTS_BEFORE_LAST_RESORT = 4;

    private final Node node;
    private boolean waitedAfterPause;
    private boolean deferredToPreferred;
    private int timeoutsInARow;
    private long leaderHeard;

    public CampaignTimer(Node node) {
        this.node = node;
    }

    /** The leader was heard: restarts the election timer. */
    public void onLeaderHeard(NodeId leader) {
        leaderHeard = node.clock().now();
        waitedAfterPause = false;
        deferredToPreferred = false;
        timeoutsInARow = 0;
        node.clock().armElection(isFirstInLine(leader));
    }

    /** Publishes an event if this message of the leader comes late. Call it before {@link #onLeaderHeard}. */
    public void reportIfLate(NodeId leader) {
        if (!node.clock().isWithin(node.clock().timing().lateAfter(), leaderHeard)) {
            node.recorder().heartbeatLate(leader, Duration.ofMillis(node.clock().millisSince(leaderHeard)));
        }
    }

    /** Whether the leader was heard within the minimum election timeout (§6). */
    public boolean hears(NodeId leader) {
        // Only the leader's own delay counts, so that a slow follower does not hold up the election of a quick one.
        long delay = node.peers().majorityDelayOf(leader);
        return node.clock()
                .isWithin(ElectionTimeout.forDelay(node.clock().timing(), delay).min(), leaderHeard);
    }

    /** Describes for how long the leader has not been heard. */
    public String silenceOf(NodeId leader) {
        return "silence of " + leader + " for " + node.clock().millisSince(leaderHeard) + " ms";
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
                && !node.peers().isQuiet(member)
                && node.replica().eligibility(member).mayLead();
    }

    /**
     * Returns true, and restarts the election timer, if this server should wait once more before it campaigns. There
     * are two reasons. If the timer fired much too late, this process was paused, and the leader's messages may still
     * be in the mailbox. And if a voter with a higher priority is up, that voter gets the first chance.
     */
    public boolean waitsOnceMore(Optional<NodeId> leader) {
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
     * Whether this server is to be the first to start an election when the leader fails: it is the next voter after the
     * leader, in the order of their names, that is up, quick and may lead, as far as this server can tell.
     */
    private boolean isFirstInLine(NodeId from) {
        Configuration configuration = node.configuration();
        NodeId next = configuration.voterAfter(from).orElse(from);
        for (int skipped = 0; skipped < configuration.voters().size(); skipped++) {
            if (isQuick(next) && (next.equals(node.id()) || node.peers().mayLead(next))) {
                return next.equals(node.id());
            }
            next = configuration.voterAfter(next).orElse(from);
        }
        return false;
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
