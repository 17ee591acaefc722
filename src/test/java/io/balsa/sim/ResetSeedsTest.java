package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.load.LeaseReader;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The connections of living leaders are reset while lease reads begin and end, with clocks that are as wrong as
 * allowed. {@code -Dsim.resets=N} runs N seeds.
 */
final class ResetSeedsTest {

    private static final int RESETS = 6;
    private static final NetworkConditions LOSSY =
            new NetworkConditions(0.05, 0.02, Duration.ofMillis(1), Duration.ofMillis(5), 0.01, Duration.ofMillis(100));

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.resets", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noLeaseOutlivesItsLeadership(long seed) {
        ClusterEnvironment environment = ClusterEnvironment.of(seed, Tuning.ORDINARY);
        environment.driftingClocks(0.1);
        environment.contestedLeases(true);
        environment.preferences(seed % 3 == 0);
        environment.network().use(LOSSY);
        environment.network().passObjects();
        Cluster cluster = Cluster.in(
                        environment,
                        List.of(S1, S2, S3, Cluster.S4, Cluster.S5).subList(0, seed % 4 == 0 ? 5 : 3),
                        List.of())
                .boot();
        SplittableRandom random = new SplittableRandom(seed);

        LeaseReader first = new LeaseReader("w", cluster);
        first.start();
        cluster.until(() -> cluster.messageChecks().readChecks().leaseReads() > 0, "a lease is in use");
        for (int i = 0; i < RESETS; i++) {
            resetTheLeader(cluster, random, new LeaseReader("w" + i, cluster), i % 3 == 0);
            first.close();
        }

        assertThat(cluster.term(cluster.awaitLeader())).isGreaterThan(1);
    }

    /** The reads begin before or after the reset, so the voters have promised or not. */
    private static void resetTheLeader(
            Cluster cluster, SplittableRandom random, LeaseReader reader, boolean untilReplaced) {
        NodeId leader = cluster.awaitLeader();
        List<NodeId> others =
                cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
        cluster.environment()
                .runtime()
                .after(Duration.ofMillis(random.nextInt(200)).toNanos(), reader::start);
        cluster.submitTo(leader, "at" + cluster.now().toMillis());
        for (NodeId other : others) {
            cluster.runFor(Duration.ofMillis(random.nextInt(200 / others.size())));
            if (untilReplaced || random.nextInt(5) > 0) {
                cluster.environment().network().cutBoth(leader, other);
            }
            cluster.reset(leader, other);
        }
        if (untilReplaced) {
            cluster.until(
                    () -> others.stream()
                            .anyMatch(other -> cluster.roleOf(other).equals("Leader")),
                    "another leads");
        }
        cluster.runFor(Duration.ofMillis(random.nextInt(20, 400)));
        reader.close();
        cluster.runFor(Duration.ofMillis(random.nextInt(100))).heal().runFor(Duration.ofMillis(100));
    }
}
