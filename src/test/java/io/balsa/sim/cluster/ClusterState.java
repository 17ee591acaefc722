package io.balsa.sim.cluster;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.checks.MembershipChecks;
import io.balsa.sim.checks.SafetyChecks;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.server.SimServer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The state of a cluster at the moment, as seen from outside: who leads, who follows, and which logs are equal. */
public record ClusterState(ClusterEnvironment environment, Map<NodeId, ClusterServer> servers, SafetyChecks safety) {

    public Inspection inspect(NodeId id) {
        return servers.get(id).inspection().orElseThrow(() -> new AssertionError(id + " does not run; " + this));
    }

    public boolean leads(NodeId id) {
        return safety.observed(id).isLeading() && servers.get(id).isUp();
    }

    /** The leader of the newest term, whether other servers follow it or not. */
    public NodeId leader() {
        return servers.keySet().stream()
                .filter(this::leads)
                .max(Comparator.comparingLong(id -> inspect(id).currentTerm()))
                .orElseThrow(() -> new AssertionError("no server leads; " + this));
    }

    public boolean hasLeader() {
        return establishedLeader().isPresent();
    }

    /** A leader that a majority of its configuration follows. */
    public Optional<NodeId> establishedLeader() {
        return servers.keySet().stream()
                .filter(this::leads)
                .filter(id -> MembershipChecks.isMajority(
                        safety.observed(id).configuration(),
                        followers(id, inspect(id).currentTerm())::contains))
                .findFirst();
    }

    /** The servers that follow this leader in this term, the leader included. */
    Set<NodeId> followers(NodeId leader, long term) {
        Set<NodeId> followers = new TreeSet<>();
        for (ClusterServer server : servers.values()) {
            boolean follows = server.isUp()
                    && server.view().term() == term
                    && server.view().leader().equals(Optional.of(leader));
            if (follows) {
                followers.add(server.id());
            }
        }
        return followers;
    }

    /** The servers that run and can exchange messages with this one, itself included. */
    public Set<NodeId> reachable(NodeId from) {
        Set<NodeId> reachable = new TreeSet<>(servers.keySet());
        reachable.removeIf(id -> !servers.get(id).isUp()
                || environment.network().isCut(new SimRoute(from, id))
                || environment.network().isCut(new SimRoute(id, from)));
        return reachable;
    }

    /** The members that run, by the newest configuration of the server with the most up-to-date log. */
    public List<ClusterServer> runningMembers() {
        Configuration newest = servers.values().stream()
                .filter(server -> server.inspection().isPresent())
                .max(Comparator.comparing((ClusterServer server) ->
                                inspect(server.id()).last().term())
                        .thenComparing(server -> inspect(server.id()).last().index()))
                .map(server -> safety.observed(server.id()).configuration())
                .orElse(Configuration.NONE);
        return servers.values().stream()
                .filter(server -> server.isUp() && newest.isMember(server.id()))
                .toList();
    }

    /** Whether all members that run have the same log, committed and applied to its end. */
    public boolean isSettled() {
        return SimServer.areSettled(runningMembers());
    }

    /** The last index up to which two logs are the same. */
    long lastCommon(NodeId one, NodeId other) {
        return safety.observed(one).lastCommonWith(safety.observed(other));
    }

    /** Whether a server has the leader's log up to this index on its synced disk. */
    boolean holdsAsFarAs(NodeId leader, NodeId id, long index) {
        return lastCommon(leader, id) >= index && inspect(id).durable().index() >= index;
    }

    /** Describes each server in a few words. */
    @Override
    public String toString() {
        return SimServer.describe(servers.values());
    }
}
