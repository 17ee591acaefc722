package io.balsa.role;

import io.balsa.config.Discovery;
import io.balsa.model.Configuration;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.membership.CatchUp;
import io.balsa.role.membership.CatchUp.Verdict;
import io.balsa.role.membership.MembershipChange;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The leader's answer to the nodes of {@code raft.discovery} that ask to join (decision 45). It adds such a node as a
 * learner, and promotes the learner when it has caught up. It never takes a vote or a member away.
 *
 * <p>Each step is a change of its own. So a slow learner does not hold up an operator's change, and the next leader
 * continues as soon as it hears the node.
 */
final class JoinRequests {
    private final Node node;
    private final Replication replication;
    private final Map<NodeId, CatchUp> learners = new TreeMap<>();
    private final Set<NodeId> reported = new TreeSet<>();

    JoinRequests(Node node, Replication replication) {
        this.node = node;
        this.replication = replication;
    }

    /**
     * The next step for a node that asks.
     *
     * @param now committed, and not joint
     */
    Optional<MembershipChange> next(Configuration now) {
        Map<NodeId, Hello> requests = node.joining().requests();
        learners.keySet().removeIf(peer -> !now.isLearner(peer));
        reported.retainAll(requests.keySet());
        return requests.values().stream()
                .flatMap(request -> step(request, now).stream())
                .findFirst();
    }

    private Optional<MembershipChange> step(Hello request, Configuration now) {
        NodeId peer = request.sender().from();
        boolean isNew = !now.isMember(peer);
        if (node.peers().isQuiet(peer) || now.isVoter(peer)) {
            return Optional.empty();
        }
        MembershipChange change =
                isNew ? MembershipChange.adding(peer, request.address()) : MembershipChange.promoting(peer);
        Optional<String> refusal = refusal(request, change, now);
        if (refusal.isPresent() && reported.add(peer)) {
            node.logger().warn("{} does not let {} join: {}", node.id(), peer, refusal.get());
        }
        boolean due = refusal.isEmpty()
                && change.hasQuorum(now, replication.reachableMembers())
                && (isNew || hasCaughtUp(request));
        return due ? Optional.of(change) : Optional.empty();
    }

    private Optional<String> refusal(Hello request, MembershipChange change, Configuration now) {
        NodeId peer = request.sender().from();
        Discovery discovery = node.settings().membership().discovery().orElseThrow();
        Optional<String> expected = discovery.addressOf(peer).map(HostName::canonicalIn);
        if (!discovery.allowJoin()) {
            return Optional.of("set raft.discovery.allow-join = on on all members, or run client.sh member add and"
                    + " member promote");
        } else if (!expected.equals(Optional.of(HostName.canonicalIn(request.address())))) {
            return Optional.of("its name and its address " + request.address() + " do not fit raft.discovery.address;"
                    + " give all nodes the same one");
        } else if (change.refusal(now).isPresent()) {
            return Optional.of("a member has its address or a similar name; see client.sh member list");
        }
        boolean tooOld = node.peers().isTooOld(peer, node.reachedFormatLevel())
                || node.peers().isBehind(peer, now.decisions());
        return tooOld ? Optional.of(peer + PeerAdmission.TOO_OLD) : Optional.empty();
    }

    /**
     * Whether the folder that asks has caught up just now, and holds the newest configuration, which may be younger
     * than the round. After any verdict the rounds begin again.
     */
    private boolean hasCaughtUp(Hello request) {
        NodeId peer = request.sender().from();
        Progress progress = replication.followers().get(peer);
        long now = node.clock().now();
        long last = node.last().index();
        Verdict verdict = learners.computeIfAbsent(
                        peer, absent -> new CatchUp(Reconfiguration.catchUpLimits(node), now, last))
                .judge(now, progress.matchIndex(), last);
        if (verdict != Verdict.WAIT) {
            learners.remove(peer);
        }
        return verdict == Verdict.CAUGHT_UP
                && progress.matchIndex() >= node.log().configurationIndex()
                && replication.reachableMembers().contains(peer)
                && progress.storage().equals(Optional.of(request.sender().storage()));
    }
}
