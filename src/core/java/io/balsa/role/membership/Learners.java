package io.balsa.role.membership;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.membership.CatchUp.Verdict;
import io.balsa.role.replication.Followers;
import io.balsa.role.replication.Progress;
import io.balsa.role.state.Node;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Judges the learners that a leader promotes while no operator waits for it. */
@InternalApi
public final class Learners {
    private final Node node;
    private final Followers followers;
    private final Reconfiguration reconfiguration;
    private final Map<NodeId, CatchUp> learners = new TreeMap<>();

    public Learners(Node node, Followers followers, Reconfiguration reconfiguration) {
        this.node = node;
        this.followers = followers;
        this.reconfiguration = reconfiguration;
    }

    /** Forgets the servers that are no learners any more. */
    public void retain(Configuration now) {
        learners.keySet().removeIf(peer -> !now.isLearner(peer));
    }

    /** Whether the learner that greets has the log and the state of the voters. */
    public boolean isReady(Hello request) {
        return hasCaughtUp(request) && reconfiguration.isProven(request.sender().from());
    }

    /**
     * Whether the folder that greets has caught up just now, and holds the newest configuration, which may be
     * younger than the round. After any verdict the rounds begin again.
     */
    private boolean hasCaughtUp(Hello request) {
        NodeId peer = request.sender().from();
        Progress progress = followers.get(peer);
        long now = node.clock().now();
        long last = node.log().last().index();
        Verdict verdict = learners.computeIfAbsent(peer, absent -> reconfiguration.beginCatchUp())
                .judge(now, progress.matchIndex(), last);
        if (verdict != Verdict.WAIT) {
            learners.remove(peer);
        }
        return verdict == Verdict.CAUGHT_UP
                && progress.matchIndex() >= node.log().configurationIndex()
                && followers.reachableMembers().contains(peer)
                && progress.storage().equals(Optional.of(request.sender().storage()));
    }
}
