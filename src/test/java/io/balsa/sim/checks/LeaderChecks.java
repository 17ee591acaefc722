package io.balsa.sim.checks;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.role.observer.Observer.Leadership;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.runtime.Violation;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What leaders must guarantee by themselves: who elected them, what they know of their followers, how they change the
 * members, and how much they keep in memory.
 */
final class LeaderChecks {
    private final ReferenceLog reference;
    private final Function<NodeId, ObservedServer> observedServers;
    private final MembershipChecks membershipChecks;
    private final Map<NodeId, LastSeen> lastSeen = new TreeMap<>();

    LeaderChecks(
            ReferenceLog reference,
            MembershipChecks membershipChecks,
            Function<NodeId, ObservedServer> observedServers) {
        this.reference = reference;
        this.membershipChecks = membershipChecks;
        this.observedServers = observedServers;
    }

    /** The match indexes of one leadership, as last seen. */
    private record LastSeen(Leadership leadership, Map<NodeId, Long> matchIndexes) {}

    /** A candidate becomes leader with votes of a majority for this term, each counted once (§5.2). */
    void checkElection(Inspection now) {
        Configuration configuration = observedServers.apply(now.id()).configuration();
        Set<NodeId> voted = new TreeSet<>(configuration.members().keySet());
        voted.removeIf(voter -> !hasVoted(voter, now, configuration));
        boolean elected = MembershipChecks.isMajority(configuration, voted::contains);
        require(elected, "Elected by a majority", now, "by " + voted + " of " + configuration);
    }

    private boolean hasVoted(NodeId voter, Inspection now, Configuration configuration) {
        boolean itself = voter.equals(now.id())
                && now.votedFor().equals(Optional.of(voter))
                && membershipChecks.counts(configuration, voter);
        return itself || reference.hasVoted(voter, now.id(), now.currentTerm(), configuration);
    }

    /**
     * At most one configuration is not committed. A server that gets a vote already holds the configuration before that
     * (§6).
     */
    void checkMembershipChange(Inspection now, long committed) {
        ObservedServer leader = observedServers.apply(now.id());
        int open = leader.configurationsAfter(committed) - (leader.raisesToFloorAfter(committed) ? 1 : 0);
        require(open <= 1, "One change at a time", now, open + " configurations are not committed");
        boolean decided = leader.configurationsAfter(now.commitIndex()) == 0;
        if (decided && !leader.configuration().isVoter(now.id())) {
            throw violation("A leader has a vote", now, "of " + leader.configuration() + " it is no voter");
        }
        if (leader.configuration().equals(leader.previousConfiguration())) {
            return;
        }
        EntryId known = leader.idAt(leader.previousConfigurationIndex());
        for (NodeId voter : leader.configuration().voters()) {
            boolean there = leader.previousConfiguration().isVoter(voter)
                    || observedServers.apply(voter).holdsDurably(known);
            require(there, "Promoted when caught up", now, voter + " does not even hold " + known);
        }
    }

    /**
     * The matchIndex never falls, and the follower has that entry on its disk (Figure 2). Queues stay within their
     * limits.
     */
    void check(Inspection now, Leadership leadership, Settings settings) {
        LastSeen before = lastSeen.get(now.id());
        if (before == null || before.leadership() != leadership) {
            before = new LastSeen(leadership, new TreeMap<>());
            lastSeen.put(now.id(), before);
        }
        Configuration configuration = observedServers.apply(now.id()).configuration();
        // One heartbeat may forget a removed member and add it again, as a new one.
        before.matchIndexes()
                .keySet()
                .removeIf(known -> !configuration.isMember(known)
                        || leadership.matchIndex(known).isEmpty());
        for (NodeId follower : configuration.members().keySet()) {
            OptionalLong match = leadership.matchIndex(follower);
            // With a data folder that the configuration does not name, a server does not count, and neither does its
            // matchIndex.
            boolean counts = membershipChecks.counts(configuration, follower);
            if (match.isPresent() && counts) {
                check(now, follower, match.getAsLong(), before.matchIndexes());
                int inFlight = leadership.inFlight(follower);
                int window = settings.replication().maxInFlight();
                require(inFlight <= window, "Limits are kept", now, inFlight + " messages under way to " + follower);
                long bytes = leadership.bytesInFlight(follower);
                long most = settings.replication().maxInFlightBytes() + ClusterEnvironment.LARGEST_REQUEST;
                require(bytes <= most, "Limits are kept", now, bytes + " bytes under way to " + follower);
            }
        }
        long pending = leadership.pendingBytes();
        boolean bounded = pending < settings.limits().maxPendingBytes() + ClusterEnvironment.LARGEST_REQUEST;
        require(bounded, "Limits are kept", now, pending + " bytes are pending");
    }

    /** The memory of any server, whatever its role. */
    void checkMemory(Inspection now, Settings settings) {
        Settings.Storage storage = settings.storage();
        long most = storage.tailBytes() + storage.maxUnsyncedBytes() + 2L * ClusterEnvironment.LARGEST_REQUEST;
        require(now.bytesInMemory() <= most, "Limits are kept", now, now.bytesInMemory() + " bytes of log in memory");
        int reads = settings.limits().maxPendingReads();
        require(now.openQueries() <= reads, "Limits are kept", now, now.openQueries() + " queries are open");
    }

    private void check(Inspection now, NodeId follower, long match, Map<NodeId, Long> before) {
        Long last = before.put(follower, match);
        if (last != null && last == match) {
            return;
        }
        require(last == null || last < match, "matchIndex never falls", now, follower + ": " + last + " → " + match);
        // A deposed leader may have old acknowledgements: a follower in a newer term may have dropped the entry since.
        ObservedServer other = observedServers.apply(follower);
        boolean inNewerTerm = other.term() > now.currentTerm();
        boolean there = match == 0
                || inNewerTerm
                || other.holdsDurably(observedServers.apply(now.id()).idAt(match));
        require(there, "matchIndex is true", now, follower + " does not hold entry " + match + " on its disk");
    }

    private static void require(boolean holds, String rule, Inspection now, String seen) {
        if (!holds) {
            throw violation(rule, now, seen);
        }
    }

    private static Violation violation(String rule, Inspection now, String seen) {
        return new Violation(rule, now.id() + " in term " + now.currentTerm() + ": " + seen);
    }
}
