package io.balsa.sim.mistakes;

import io.balsa.model.HistoryTag;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.RequestVote;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Watches the messages between servers, and checks what a server must not do once it has been greeted:
 *
 * <ul>
 *   <li>An empty server that has heard of committed entries never campaigns or helps to found, even after a restart.
 *   <li>An empty server does not bootstrap a cluster before a server with committed entries could greet it.
 *   <li>No server with committed entries votes for a candidate of another history.
 *   <li>A server does not begin an election while it knows that a recovery has given up its history.
 * </ul>
 *
 * <p>A greeting counts if it describes its sender's log. One that was meant for the receiver's earlier folder does not.
 */
final class HearingChecks implements SimNetwork.Tap {
    private final Cluster cluster;
    private final Folders folders;
    private final EventCounts counts;
    private final IdentityHashMap<Object, Origin> inTransit = new IdentityHashMap<>();
    private final Map<NodeId, Hearing> hearings = new TreeMap<>();
    private long disturbedAt;

    /** The folder of a message's sender, and what it was when the message left. */
    private record Origin(Folder folder, Beginning history, boolean committed) {}

    private record Ballot(NodeId candidate, long term) {}

    private record Notice(Folder recovered, long nanos) {}

    /** What one process has been told. */
    private static final class Hearing {
        private final long startedAt;
        private final Map<Ballot, Beginning> candidates = new HashMap<>();
        private final Map<NodeId, Notice> recoveries = new TreeMap<>();
        private final Set<NodeId> witnesses = new TreeSet<>();
        private String role = "";

        Hearing(long startedAt) {
            this.startedAt = startedAt;
        }
    }

    HearingChecks(Cluster cluster, Folders folders, EventCounts counts) {
        this.cluster = cluster;
        this.folders = folders;
        this.counts = counts;
    }

    /** Messages may be lost or late until this time. */
    void disturbUntil(long nanos) {
        disturbedAt = Math.max(disturbedAt, nanos);
    }

    void onStart(NodeId id) {
        Hearing hearing = new Hearing(now());
        hearings.values().forEach(other -> other.witnesses.remove(id));
        hearings.put(id, hearing);
        cluster.ids().stream().filter(peer -> isWitness(peer, id)).forEach(hearing.witnesses::add);
    }

    /** Whether a peer runs, knows of committed entries, and takes the server for a member, whom it greets. */
    private boolean isWitness(NodeId peer, NodeId id) {
        return !peer.equals(id)
                && folders.of(peer).known() > 0
                && cluster.server(peer).inspection().stream()
                        .anyMatch(now -> now.configuration().isMember(id));
    }

    @Override
    public void onSend(Transmission transmission) {
        Object message = transmission.message();
        NodeId from = transmission.route().from();
        if (message instanceof Hello || message instanceof RequestVote.Request) {
            Folder folder = folders.of(from);
            inTransit.put(message, new Origin(folder, folder.history(), folder.known() > 0));
        }
        if (message instanceof RequestVote.Response vote && vote.granted()) {
            checkVote(from, new Ballot(transmission.route().to(), vote.term()));
        }
    }

    private void checkVote(NodeId voter, Ballot ballot) {
        Folder folder = folders.of(voter);
        Beginning candidates = hearings.get(voter).candidates.get(ballot);
        if (folder.isEmpty() && folder.hasHeardAt(now()) && candidates.equals(Beginning.NONE)) {
            report("An empty server that has heard of a history founds none", voter + " votes for " + ballot);
        } else if (!folder.isEmpty() && folder.isSettled() && !candidates.equals(folder.history())) {
            report("No server votes for another history", voter + " with " + folder + " votes for " + candidates);
        }
    }

    void onReceive(ClusterServer server, Object message) {
        if (server.inspection().isEmpty()) {
            return;
        }
        Hearing hearing = hearings.get(server.id());
        Folder folder = folders.of(server.id());
        if (message instanceof RequestVote.Request vote) {
            hearing.candidates.put(
                    new Ballot(vote.from(), vote.term()), inTransit.get(vote).history());
        } else if (message instanceof InstallSnapshot.Request chunk) {
            folder.offeredInTerm().put(chunk.snapshot(), chunk.term());
        } else if (message instanceof Hello hello
                && hello.sender().history().flatMap(HistoryTag::claim).isPresent()) {
            onGreeting(hearing, folder, hello.sender().from(), inTransit.get(hello));
        }
    }

    private void onGreeting(Hearing hearing, Folder folder, NodeId from, Origin origin) {
        if (folder.isEmpty() && origin.committed()) {
            counts.add("greetingsOfEmptyServers", 1);
            folder.hear(now());
        }
        if (folder.known() > 0 && origin.history().hasGivenUp(folder.history())) {
            counts.add("greetingsOfGivenUpServers", 1);
            hearing.recoveries.putIfAbsent(from, new Notice(origin.folder(), now()));
        } else {
            hearing.recoveries.remove(from);
        }
    }

    /** Must run before the checks of the log, while the folder of a founder still counts as empty. */
    void afterEvent(Inspection server) {
        Hearing hearing = hearings.get(server.id());
        String before = hearing.role;
        hearing.role = server.role();
        if (hearing.role.equals(before) || hearing.role.equals("Follower")) {
            return;
        }
        Folder folder = folders.of(server.id());
        String seen = server.id() + " is " + hearing.role + " with " + folder;
        if (folder.isEmpty() && folder.hasHeardAt(now())) {
            report("An empty server that has heard of a history founds none", seen);
        }
        if (folder.isEmpty() && hearing.role.equals("Leader") && couldHaveHeard(server.id(), hearing)) {
            report("An empty server listens before it founds", seen + ", although " + hearing.witnesses + " run");
        }
        if (!hearing.role.equals("Leader") && knowsOfRecovery(hearing)) {
            report("A history that is given up elects no leader", seen);
        }
    }

    private boolean couldHaveHeard(NodeId id, Hearing hearing) {
        return disturbedAt < hearing.startedAt && hearing.witnesses.stream().anyMatch(peer -> isWitness(peer, id));
    }

    private boolean knowsOfRecovery(Hearing hearing) {
        return hearing.recoveries.entrySet().stream()
                .anyMatch(notice -> notice.getValue().recovered().equals(folders.of(notice.getKey()))
                        && notice.getValue().nanos() <= now() - Folder.REACTION_NANOS);
    }

    private void report(String rule, String seen) {
        cluster.safety().report(new Violation(rule, seen));
    }

    private long now() {
        return cluster.environment().runtime().nanos();
    }
}
