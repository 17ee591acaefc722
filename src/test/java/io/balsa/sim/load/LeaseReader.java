package io.balsa.sim.load;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest.Query;
import io.balsa.protocol.PlainRequests;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A client that sends a lease read to every server that believes it leads, every few milliseconds, because the last
 * moments of a lease are short. {@code ReadChecks} checks the answers.
 */
public final class LeaseReader {
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(8);

    private final Duration longestPause;
    private final Cluster cluster;
    private final SplittableRandom random;
    private final ClientEndpoint client;
    private boolean closing;

    public LeaseReader(String name, Cluster cluster) {
        this(name, cluster, LONGEST_PAUSE);
    }

    /** Reads less often, so that the reads alone do not overload a slow server. */
    public LeaseReader(String name, Cluster cluster, Duration longestPause) {
        this.longestPause = longestPause;
        List<NodeId> servers = cluster.servers().stream().map(ClusterServer::id).toList();
        this.cluster = cluster;
        this.random = cluster.environment().random().split();
        this.client = new ClientEndpoint(name, cluster.environment(), servers, reply -> {});
    }

    public void start() {
        Duration pause = Duration.ofMillis(1L + random.nextInt((int) longestPause.toMillis()));
        cluster.environment().runtime().after(pause.toNanos(), () -> {
            if (!closing) {
                cluster.servers().stream().filter(this::leads).forEach(this::ask);
                start();
            }
        });
    }

    public void close() {
        closing = true;
    }

    private boolean leads(ClusterServer server) {
        return server.isUp() && cluster.safety().observed(server.id()).isLeading();
    }

    private void ask(ClusterServer leader) {
        long number = client.nextRequest();
        byte[][] queries = {SimMachine.fingerprintQuery()};
        client.send(
                leader,
                to -> PlainRequests.query(
                        SimEnvironment.TARGET, number, to, Consistency.LEASE, Query.ANY_AGE, queries));
    }
}
