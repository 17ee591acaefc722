package io.balsa.sim.faults;

import io.balsa.config.Settings;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.OldFolders;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunReduction.Disturbance;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The operator of the replicas in a {@code FaultRun}. It has them compared at a short interval, and gives each server
 * another quota that is never reached. Nearly half of the clusters begin at an older format level, and their servers
 * are upgraded one by one. In half of the clusters it asks sound servers to refill themselves, at any moment. The
 * servers of every fourth seed purge their files all the time.
 *
 * <p>It has random numbers of its own, so a seed has the same faults with it and without it.
 */
public final class ReplicaOperator {
    private static final long SMALLEST_QUOTA = 1L << 30;

    private final Cluster cluster;
    private final ClusterEnvironment environment;
    private final RunPlan plan;
    private final SplittableRandom random;

    public ReplicaOperator(Cluster cluster, RunPlan plan) {
        this.cluster = cluster;
        this.environment = cluster.environment();
        this.plan = plan;
        this.random = new SplittableRandom(~plan.seed());
    }

    private boolean isActive() {
        return plan.profile() != FaultProfile.PLAIN && !plan.reduction().calm().contains(Disturbance.COMPARISONS);
    }

    /** Writes the settings of the servers, and the folders of an older release, before they start. */
    public void configure() {
        if (isActive()) {
            Duration interval = Duration.ofMillis(50L << random.nextInt(5));
            environment.replicas(node -> new Settings.Replica(
                    SMALLEST_QUOTA + Math.floorMod(-node.name().hashCode(), 5),
                    interval,
                    false,
                    new Settings.Purging(purgeWithin(), false, true)));
            // A member with a damaged disk cannot be upgraded, and would keep the cluster at its level.
            boolean upgrades =
                    random.nextBoolean() && !plan.runConditions().faults().contains(FaultKind.FILE_DAMAGE);
            if (upgrades) {
                environment.holdAtFloor();
                OldFolders.fill(cluster, random.nextInt(FormatLevel.FIRST, FormatLevel.NEWEST), random);
            }
        }
    }

    private Duration purgeWithin() {
        return plan.seed() % 4 == 0 ? Duration.ofMillis(250L << Math.floorMod(plan.seed() / 4, 5)) : Duration.ZERO;
    }

    /** Schedules the upgrades and the refills for the time of the faults. */
    public void begin() {
        if (!isActive()) {
            return;
        }
        List<ClusterServer> servers = List.copyOf(cluster.servers());
        servers.stream()
                .filter(server -> server.settings().membership().formatLevel() < FormatLevel.NEWEST || server.isSpare())
                .forEach(server -> sometime(() -> upgrade(server)));
        for (int left = random.nextBoolean() ? 0 : 1 + random.nextInt(12); left > 0; left--) {
            int choice = random.nextInt(Integer.MAX_VALUE);
            sometime(() -> refill(choice));
        }
    }

    private void sometime(Runnable action) {
        environment.runtime().after(random.nextLong(plan.reduction().span().toNanos()), action);
    }

    private void upgrade(ClusterServer server) {
        environment.trace().note(() -> server.id() + " is upgraded");
        environment.upgrade(server.id());
        if (server.isUp() && server.settings().membership().formatLevel() < FormatLevel.NEWEST) {
            server.crashProcess();
            server.boot();
        }
    }

    private void refill(int choice) {
        List<NodeId> members = List.copyOf(cluster.members().newest().members().keySet());
        ClusterServer server = cluster.server(members.get(choice % members.size()));
        environment.trace().note(() -> server.id() + " is asked to refill itself");
        cluster.members().adminClient().refill(server);
    }

    /** Whether the members compare their replicas. */
    public boolean expectsComparison() {
        return isActive() && cluster.clusterState().runningMembers().size() > 1;
    }

    /** Whether each member that runs has found another one with its state at the end of the log. */
    public boolean haveAllAgreed() {
        return cluster.clusterState().runningMembers().stream()
                .allMatch(server -> server.inspection()
                        .filter(now ->
                                now.replicaStatus().agreedIndex() == now.last().index())
                        .isPresent());
    }
}
