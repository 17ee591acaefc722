package io.balsa.sim;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Watches the servers of an {@link Incident} whose replicas differ. A server is suspended only if a majority has had
 * another state. Once it has said so, it answers no reads and stands for no election until it is refilled, also after
 * restarts.
 */
final class SuspensionChecks implements SimNetwork.Tap {
    private static final Duration BETWEEN_READS = Duration.ofMillis(100);

    private final Incident incident;
    private final Cluster cluster;
    private final ClientEndpoint reader;

    /** The variants that each server's ledger has had. */
    private final Map<NodeId, Set<String>> variants = new TreeMap<>();

    /** The servers that have said that they are suspended, and have not been asked to refill themselves since. */
    private final Set<NodeId> suspended = new TreeSet<>();

    /** Those of them that have been followers since. */
    private final Set<NodeId> resting = new TreeSet<>();

    private final Set<Long> forbiddenReads = new HashSet<>();
    private boolean refilling;

    SuspensionChecks(Incident incident) {
        this.incident = incident;
        this.cluster = incident.cluster();
        this.reader = new ClientEndpoint("reader", cluster.environment(), cluster.ids(), this::onReply);
        cluster.environment().network().addTap(this);
        cluster.safety().alsoCheck(this::noteVariant);
        cluster.safety().replicaChecks().expectDifferences();
        cluster.environment().runtime().after(BETWEEN_READS.toNanos(), this::read);
    }

    /** Suspensions may end from now on. */
    void expectRefills() {
        refilling = true;
        suspended.clear();
        resting.clear();
        forbiddenReads.clear();
    }

    /** The words in which the ledgers may differ. */
    String variant(NodeId id) {
        return incident.words(id).stream()
                .filter(word -> word.startsWith("odd"))
                .toList()
                .toString();
    }

    private void noteVariant() {
        for (ClusterServer server : cluster.servers()) {
            if (server.runsOn(cluster.environment().runtime().lastProcess())
                    && server.inspection().isPresent()) {
                variants.computeIfAbsent(server.id(), id -> new TreeSet<>()).add(variant(server.id()));
            }
        }
    }

    @Override
    public void onSend(Transmission transmission) {
        NodeId from = transmission.route().from();
        if (transmission.message() instanceof Hello hello) {
            hello.replica()
                    .filter(replica -> replica.suspended() && replica.refillAfter() < 0)
                    .ifPresent(replica -> onSuspended(from));
        } else if (transmission.message() instanceof PreVote.Request && resting.contains(from)) {
            report("Suspended servers do not lead", from + " stands for election");
        } else if (transmission.message() instanceof AppendEntries.Response && suspended.contains(from)) {
            resting.add(from);
        }
    }

    /** A server whose disk was full may not have been able to note its suspension. */
    private void onSuspended(NodeId id) {
        if (!isOutvoted(id)) {
            report("Suspended by a majority", id + " is suspended, and the states were " + variants);
        }
        if (!refilling && !cluster.server(id).hasBeenFull()) {
            suspended.add(id);
        }
    }

    private boolean isOutvoted(NodeId id) {
        return variants.values().stream()
                .flatMap(Set::stream)
                .filter(other -> !other.equals("[]") && hasHadAnother(id, other))
                .anyMatch(other -> 2 * votersWith(other, id) > incident.voters().size());
    }

    private boolean hasHadAnother(NodeId id, String variant) {
        return variants.get(id).stream().anyMatch(own -> !own.equals("[]") && !own.equals(variant));
    }

    private long votersWith(String variant, NodeId except) {
        return incident.voters().stream()
                .filter(id -> !id.equals(except)
                        && variants.getOrDefault(id, Set.of()).contains(variant))
                .count();
    }

    private void read() {
        for (NodeId id : suspended) {
            long request = reader.nextRequest();
            forbiddenReads.add(request);
            reader.send(
                    cluster.server(id),
                    to -> PlainRequests.query(
                            SimEnvironment.TARGET,
                            request,
                            to,
                            Consistency.STALE,
                            ClientRequest.Query.ANY_AGE,
                            new byte[][] {SimMachine.fingerprintQuery()}));
        }
        cluster.environment().runtime().after(BETWEEN_READS.toNanos(), this::read);
    }

    private void onReply(ClientReply reply) {
        if (reply instanceof ClientReply.Queried && forbiddenReads.contains(reply.request())) {
            report("Suspended servers answer no reads", "one of " + suspended + " has answered");
        }
    }

    private void report(String rule, String seen) {
        cluster.safety().report(new Violation(rule, seen));
    }
}
