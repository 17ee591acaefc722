package io.balsa.role.membership;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.replication.Followers;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Moves a group to its {@link Replica.Destination}. The leader adds each new server as a learner, and swaps it
 * for an old voter in one joint change when it has shown the same state. So the group never has fewer working voters
 * than before, and gets no second voter in a zone.
 *
 * <p>Each step follows from the configuration alone, so the next leader continues where this one has stopped.
 */
@InternalApi
public final class Relocation {
    private final Node node;
    private final Followers followers;
    private final Reconfiguration reconfiguration;
    private final Learners learners;

    public Relocation(Node node, Followers followers, Reconfiguration reconfiguration) {
        this.node = node;
        this.followers = followers;
        this.reconfiguration = reconfiguration;
        this.learners = new Learners(node, followers, reconfiguration);
    }

    /** Takes the next step that is possible, if the leader has no other configuration to append. */
    public void proceed(Replica.Destination destination) {
        if (!reconfiguration.isIdle() || node.log().isBacklogged()) {
            return;
        }
        Configuration now = node.configuration();
        Set<NodeId> heard = followers.reachableMembers();
        learners.retain(now);
        List<NodeId> surplus = now.members().keySet().stream()
                .filter(member -> !destination.voters().contains(member))
                .sorted(Comparator.<NodeId, Boolean>comparing(heard::contains).thenComparing(node.id()::equals))
                .toList();
        boolean allVote = now.voters().containsAll(destination.voters());
        Stream.concat(
                        surplus.stream()
                                .filter(member -> allVote || now.isLearner(member))
                                .map(MembershipChange::removing),
                        destination.voters().stream()
                                .flatMap(voter -> towardVote(voter, destination, surplus).stream()))
                .filter(change -> change.refusal(now).isEmpty() && change.hasQuorum(now, heard))
                .findFirst()
                .ifPresent(reconfiguration::step);
    }

    /**
     * @param surplus the members that are to leave: the silent ones first, and the leader last, so that it hands
     *     over to a server that stays
     */
    private Optional<MembershipChange> towardVote(
            NodeId server, Replica.Destination destination, List<NodeId> surplus) {
        Configuration now = node.configuration();
        if (!now.isMember(server)) {
            return Optional.ofNullable(destination.addresses().get(server))
                    .map(address -> MembershipChange.adding(server, address));
        }
        List<NodeId> leaving = surplus.stream().filter(now::isVoter).toList();
        List<NodeId> displaced = destination.displacedBy(server, leaving);
        if (displaced.size() > 1 && !Collections.disjoint(displaced, followers.reachableMembers())) {
            return Optional.empty(); // a server that is up is about to name its zone
        }
        boolean replacesAny = displaced.isEmpty()
                && now.voters().size() >= destination.voters().size();
        return node.peers()
                .lastHello(server)
                .filter(hello ->
                        now.isLearner(server) && destination.isPrepared().test(hello))
                .filter(learners::isReady)
                .map(hello -> MembershipChange.swapping(server, replacesAny ? leaving.subList(0, 1) : displaced));
    }
}
