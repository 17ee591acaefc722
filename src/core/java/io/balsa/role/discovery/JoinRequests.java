package io.balsa.role.discovery;

import io.balsa.InternalApi;
import io.balsa.config.Discovery;
import io.balsa.model.Configuration;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.membership.Learners;
import io.balsa.role.membership.MembershipChange;
import io.balsa.role.membership.Reconfiguration;
import io.balsa.role.replication.Followers;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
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
@InternalApi
public final class JoinRequests {
    private final Node node;
    private final Joining joining;
    private final Followers followers;
    private final Reconfiguration reconfiguration;
    private final Replica.Upkeep upkeep;
    private final Learners learners;
    private final Set<NodeId> reported = new TreeSet<>();
    private final Map<NodeId, CheckedAddress> addresses = new TreeMap<>();

    private record CheckedAddress(String address, boolean fits) {}

    public JoinRequests(
            Node node, Joining joining, Followers followers, Reconfiguration reconfiguration, Replica.Upkeep upkeep) {
        this.node = node;
        this.joining = joining;
        this.followers = followers;
        this.reconfiguration = reconfiguration;
        this.upkeep = upkeep;
        this.learners = new Learners(node, followers, reconfiguration);
    }

    /** Takes the next step for a node that asks, if the leader has no other configuration to append. */
    public void proceed() {
        if (joining.requests().isEmpty()) {
            return; // the common case, and this runs for every response
        }
        if (reconfiguration.isIdle() && !node.log().isBacklogged()) {
            next(node.configuration()).ifPresent(reconfiguration::step);
        }
    }

    private Optional<MembershipChange> next(Configuration now) {
        Map<NodeId, Hello> requests = joining.requests();
        learners.retain(now);
        reported.retainAll(requests.keySet());
        addresses.keySet().retainAll(requests.keySet());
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
                && change.hasQuorum(now, followers.reachableMembers())
                && (isNew || learners.isReady(request));
        return due ? Optional.of(change) : Optional.empty();
    }

    private Optional<String> refusal(Hello request, MembershipChange change, Configuration now) {
        NodeId peer = request.sender().from();
        Discovery discovery = node.settings().membership().discovery().orElseThrow();
        if (!discovery.allowJoin()) {
            return Optional.of("set raft.discovery.allow-join = on on all members, or run client.sh member add and"
                    + " member promote");
        } else if (!fits(discovery, peer, request.address())) {
            return Optional.of("its name and its address " + request.address() + " do not fit raft.discovery.address;"
                    + " give all nodes the same one");
        } else if (change.refusal(now).isPresent()) {
            return Optional.of("a member has its address or a similar name; see client.sh member list");
        }
        return upkeep.objectionToVote(peer);
    }

    /**
     * Whether a peer's address fits the pattern of discovery. The result is cached, because the leader asks after every
     * response of a follower.
     */
    private boolean fits(Discovery discovery, NodeId peer, String address) {
        CheckedAddress checked = addresses.get(peer);
        if (checked == null || !checked.address().equals(address)) {
            Optional<String> expected = discovery.addressOf(peer).map(HostName::canonicalIn);
            checked = new CheckedAddress(address, expected.equals(Optional.of(HostName.canonicalIn(address))));
            addresses.put(peer, checked);
        }
        return checked.fits();
    }
}
