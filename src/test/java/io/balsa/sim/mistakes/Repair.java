package io.balsa.sim.mistakes;

import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.checks.MembershipChecks;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The way back that the manual gives: the operator chooses a history, empties the folders of all others, and adds or
 * replaces their servers. Only if the chosen history has lost its majority is one of its servers recovered by force.
 */
final class Repair {
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(10);
    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(300);
    private static final Duration TO_FIND_THE_LEADER = Duration.ofSeconds(2);
    private static final int MOST_REQUESTS = 100;
    private static final String SERVES = "One cluster serves again";

    private final Cluster cluster;
    private final List<NodeId> founders;
    private final Folders folders;
    private final MistakeLoad load;
    private final EventCounts counts;

    Repair(Cluster cluster, List<NodeId> founders, Folders folders, MistakeLoad load, EventCounts counts) {
        this.cluster = cluster;
        this.founders = founders;
        this.folders = folders;
        this.load = load;
        this.counts = counts;
    }

    /** Runs until all servers are voters of one cluster that acknowledges commands. */
    void run() {
        List<NodeId> withLogs =
                cluster.ids().stream().filter(id -> folders.of(id).isSettled()).toList();
        if (withLogs.isEmpty()) {
            foundAnew();
        } else {
            keep(withLogs.get(cluster.environment().random().nextInt(withLogs.size())));
        }
        cluster.runFor(TO_FIND_THE_LEADER);
        NodeId leader = awaitService();
        cluster.ids().stream().filter(id -> !follows(id, leader)).toList().forEach(this::emptyToJoin);
        for (int i = 0; askForVoter(cluster, cluster.server(awaitService())); i++) {
            require(i < MOST_REQUESTS, "not all servers have become voters");
            cluster.runFor(BETWEEN_REQUESTS);
        }
    }

    private void foundAnew() {
        counts.add("repairsByFounding", 1);
        for (ClusterServer server : cluster.servers()) {
            folders.empty(server.id());
            NodeFile.FOUNDERS.giveTo(server, founders);
        }
        cluster.runFor(TO_FIND_THE_LEADER).boot();
        awaitService();
    }

    private void keep(NodeId chosen) {
        Beginning history = folders.of(chosen).history();
        cluster.environment().trace().note(() -> "the operator keeps " + history);
        List<NodeId> kept = cluster.ids().stream()
                .filter(id -> folders.of(id).history().equals(history))
                .toList();
        NodeId newest = Collections.max(kept, Comparator.comparing(this::last, Repair::compareLogs));
        boolean owed = !history.hasForgotten() && hasMajority(newest, kept);
        cluster.ids().stream().filter(id -> !kept.contains(id)).forEach(this::emptyToJoin);
        if (history.hasForgotten()) {
            kept.stream().filter(id -> haveParted(id, newest)).forEach(this::emptyToJoin);
        }
        if (serverWithin(owed ? ELECTION_LIMIT : TO_FIND_THE_LEADER).isPresent()) {
            counts.add("repairsByMajority", 1);
            return;
        }
        require(!owed, history + " has a majority in " + kept + ", and no leader");
        counts.add("repairsByRecovery", 1);
        folders.recover(newest);
        NodeFile.ALONE.giveTo(cluster.server(newest), founders);
        cluster.ids().stream().filter(id -> !id.equals(newest)).forEach(this::emptyToJoin);
        cluster.boot();
        awaitService();
    }

    private boolean haveParted(NodeId one, NodeId other) {
        return !folders.of(other).log().includes(folders.of(one).log());
    }

    private EntryId last(NodeId id) {
        return folders.of(id).log().id();
    }

    private static int compareLogs(EntryId one, EntryId other) {
        return Comparator.comparingLong(EntryId::term)
                .thenComparingLong(EntryId::index)
                .compare(one, other);
    }

    /** Whether the server with the newest log is a voter, and a majority of its voters still have their folders. */
    private boolean hasMajority(NodeId newest, List<NodeId> kept) {
        Configuration members = cluster.clusterState().inspect(newest).configuration();
        Predicate<NodeId> votes = id -> kept.contains(id) && hasItsFolder(id, members);
        return members.voters().contains(newest) && votes.test(newest) && MembershipChecks.isMajority(members, votes);
    }

    private boolean hasItsFolder(NodeId id, Configuration members) {
        long present = cluster.clusterState().inspect(id).storageId();
        return members.storageOf(id)
                .map(named -> named == present)
                .orElse(!folders.of(id).wasEmptiedAfter(0)
                        && !cluster.server(id).settings().membership().join());
    }

    private boolean follows(NodeId id, NodeId leader) {
        return id.equals(leader)
                || folders.of(id).isEmpty()
                || (cluster.server(id).view().leader().equals(Optional.of(leader))
                        && cluster.clusterState()
                                .inspect(leader)
                                .configuration()
                                .isMember(id));
    }

    private void emptyToJoin(NodeId id) {
        folders.empty(id);
        NodeFile.JOIN.giveTo(cluster.server(id), founders);
        cluster.server(id).boot();
    }

    /** Asks a leader for the next change that makes all servers voters. Returns false if they are. */
    static boolean askForVoter(Cluster cluster, ClusterServer leader) {
        Inspection now = leader.inspection().orElseThrow();
        Optional<Members> change = cluster.servers().stream()
                .flatMap(server -> changeFor(server, now).stream())
                .findFirst();
        change.ifPresent(next -> cluster.members().adminClient().change(leader, next));
        return change.isPresent() || now.configuration().isJoint();
    }

    private static Optional<Members> changeFor(ClusterServer server, Inspection leader) {
        Configuration members = leader.configuration();
        NodeId id = server.id();
        if (!members.isMember(id)) {
            return Optional.of(Members.adding(Map.of(id.name(), SimEnvironment.address(id))));
        }
        if (!members.isVoter(id)) {
            return Optional.of(Members.promoting(id.name()));
        }
        // A leader tells its operator of a folder that is not the one which it has met.
        Optional<Long> met = HistoryChecks.folderMetBy(leader, id);
        boolean replaced = server.inspection().stream()
                .anyMatch(now -> members.storageOf(id)
                        .map(named -> named != now.storageId())
                        .orElse(server.settings().membership().join()
                                || now.last().index() == 0
                                || met.orElse(now.storageId()) != now.storageId()));
        return replaced ? Optional.of(Members.renewing(id.name())) : Optional.empty();
    }

    private NodeId awaitService() {
        Optional<NodeId> server = serverWithin(ELECTION_LIMIT);
        require(server.isPresent(), "no command is acknowledged");
        return server.orElseThrow();
    }

    private Optional<NodeId> serverWithin(Duration limit) {
        long since = cluster.environment().runtime().nanos();
        cluster.environment().runtime().runUntil(() -> load.servingSince(since).isPresent(), limit);
        return load.servingSince(since);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation(SERVES, otherwise + "; " + cluster);
        }
    }
}
