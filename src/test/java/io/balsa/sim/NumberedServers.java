package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Discovery;
import io.balsa.model.AddressPattern;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Simulated servers S1, S2 and so on, which know each other only by {@code raft.discovery}. None runs at first. */
final class NumberedServers {
    static final Duration A_WHILE = Duration.ofSeconds(6);

    private static final AddressPattern PATTERN = new AddressPattern("pekko://sim@S{n}:7000/user/raft");

    private final Cluster cluster;
    private boolean join;

    private NumberedServers(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Servers with all checks after every event. These find a second cluster by its leader or by its first commit. */
    static NumberedServers checked(long seed, int servers) {
        return new NumberedServers(Cluster.in(environment(seed), ids(1, servers), List.of()));
    }

    /** Servers for faults that the checks take for violations, because they are beyond what Raft tolerates. */
    static NumberedServers unchecked(int servers) {
        return new NumberedServers(Cluster.unchecked(environment(1), ids(1, servers)));
    }

    private static ClusterEnvironment environment(long seed) {
        ClusterEnvironment environment = ClusterEnvironment.of(seed, Tuning.ORDINARY);
        return environment;
    }

    static NodeId id(int number) {
        return PATTERN.node(number);
    }

    static List<NodeId> ids(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(NumberedServers::id).toList();
    }

    Cluster cluster() {
        return cluster;
    }

    /** Sets {@code raft.join = on} for the starts that follow. */
    NumberedServers withJoin() {
        join = true;
        return this;
    }

    /** Starts the servers with these settings. Those that run are killed first. */
    NumberedServers start(List<NodeId> ids, int count, boolean allowJoin) {
        return start(ids, new Discovery(PATTERN, 1, count, allowJoin));
    }

    NumberedServers start(List<NodeId> ids, Discovery discovery) {
        for (NodeId id : ids) {
            cluster.crash(id).server(id).discover(discovery, join);
            cluster.restart(id);
        }
        return this;
    }

    /** Restarts the servers with empty data folders and the same settings. */
    void empty(List<NodeId> ids) {
        ids.forEach(id -> cluster.server(id).emptyDisk());
        ids.forEach(cluster::restart);
    }

    void split(List<NodeId> side) {
        cluster.partition(side.toArray(NodeId[]::new));
    }

    Inspection inspect(NodeId id) {
        return cluster.server(id).inspection().orElseThrow();
    }

    /** Runs until each of these servers knows as committed that they all, and no others, are the voters. */
    NumberedServers awaitVoters(List<NodeId> ids) {
        return awaitVoters(ids, ids);
    }

    /** Runs until each of the running servers knows these voters as committed. */
    NumberedServers awaitVoters(List<NodeId> running, List<NodeId> voters) {
        cluster.until(() -> running.stream().allMatch(id -> knows(id, voters)), voters + " are the voters");
        return this;
    }

    private boolean knows(NodeId id, List<NodeId> voters) {
        return cluster.server(id).inspection().stream().anyMatch(server -> {
            Configuration now = server.configuration();
            boolean committed = server.configurationIndex() > 0 && server.commitIndex() >= server.configurationIndex();
            return committed && !now.isJoint() && now.voters().equals(Set.copyOf(voters));
        });
    }

    /** Lets time pass, and expects that these servers have founded nothing and joined nothing. */
    void expectEmptyLogs(List<NodeId> ids) {
        cluster.runFor(A_WHILE);
        assertThat(ids)
                .allSatisfy(
                        id -> assertThat(cluster.lastIndex(id)).as(id.name()).isZero());
    }
}
