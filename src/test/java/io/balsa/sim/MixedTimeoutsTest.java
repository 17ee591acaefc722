package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.config.Settings.Timing;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.ClientReply.Queried;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.load.LeaseReader;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lease reads while the servers have different election timeouts, as in a rolling change. {@code -Dsim.timeouts=N} runs
 * N seeds.
 */
final class MixedTimeoutsTest {
    private static final int SHORT = 300;
    private static final int LONG = 3000;

    @Test
    void aLeaderWithALongerTimeoutReadsNothingStale() {
        Cluster cluster = underLease(LONG, SHORT, SHORT).partition(S1);

        assertNoStaleReadAtTheFormerLeader(cluster);
    }

    @Test
    void votersThatRestartWithAShorterTimeoutKeepTheirPromise() {
        Cluster cluster = underLease(LONG, LONG, LONG).partition(S1);

        restartWith(cluster, S2, SHORT);
        restartWith(cluster, S3, SHORT);
        cluster.runFor(Duration.ofMillis(100)).crashPower(S2, S3).restart(S2, S3);

        assertNoStaleReadAtTheFormerLeader(cluster);
    }

    /** S3 has promised nothing, so only the vote of S2 for itself is missing for a new leader. */
    @Test
    void aVoterThatRestartsWithAShorterTimeoutDoesNotVoteForItself() {
        Cluster cluster = underLease(LONG, LONG, SHORT).partition(S1);

        restartWith(cluster, S2, SHORT);

        assertNoStaleReadAtTheFormerLeader(cluster);
    }

    @Test
    void aLeaseStillSavesTheRound() {
        Cluster cluster = underLease(LONG, SHORT, SHORT).partition(S1);

        assertThat(cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE))).isInstanceOf(Queried.class);
    }

    @Test
    void aLongPromiseDoesNotDelayElectionsForever() {
        Cluster cluster = underLease(LONG, LONG, LONG).crash(S1);
        restartWith(cluster, S2, SHORT);
        restartWith(cluster, S3, SHORT);
        cluster.awaitLeader();

        Duration restartedAt = cluster.settle().crash(S2, S3).restart(S2, S3).now();
        cluster.awaitLeader();

        assertThat(cluster.now().minus(restartedAt)).isLessThan(Duration.ofMillis(LONG));
    }

    @Test
    void aMistakenTimeoutBlocksNoElectionAfterItIsCorrected() {
        int hour = 3_600_000;
        Cluster cluster = underLease(SHORT, SHORT, SHORT);
        restartWith(cluster, S2, hour);
        cluster.runFor(Duration.ofSeconds(2)).crash(S1);

        restartWith(cluster, S2, SHORT);

        assertThat(cluster.awaitLeader()).isIn(S2, S3);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.timeouts", 3));
    }

    /** The checks of the simulator compare every answer with what is committed. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noLeaseOutlivesItsLeadership(long seed) {
        ClusterEnvironment environment = ClusterEnvironment.of(seed, Tuning.ORDINARY);
        environment.driftingClocks(0.1);
        environment.contestedLeases(true);
        environment.network().passObjects();
        SplittableRandom random = new SplittableRandom(seed);
        Cluster cluster =
                Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
        new LeaseReader("w", cluster, Duration.ofMillis(30)).start();

        for (int change = 0; change < 6; change++) {
            NodeId leader = cluster.awaitLeader();
            cluster.runFor(Duration.ofMillis(300)).partition(leader);
            int millis = random.nextBoolean() ? SHORT : 4 * SHORT;
            cluster.ids().stream()
                    .filter(id -> !id.equals(leader) && random.nextInt(4) > 0)
                    .forEach(id -> restartWith(cluster, id, millis));
            cluster.runFor(Duration.ofSeconds(3)).heal();
        }

        assertThat(cluster.messageChecks().readChecks().leaseReads()).isPositive();
    }

    private static void assertNoStaleReadAtTheFormerLeader(Cluster cluster) {
        cluster.until(() -> leads(cluster, S2) || leads(cluster, S3), "another leads");
        cluster.awaitAnswer(cluster.submitTo(leads(cluster, S2) ? S2 : S3, "new"));

        assertThat(cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE))).isNotInstanceOf(Queried.class);
    }

    private static boolean leads(Cluster cluster, NodeId id) {
        return cluster.roleOf(id).equals("Leader");
    }

    /** S1 leads, and its followers have promised. */
    private static Cluster underLease(int first, int second, int third) {
        Cluster cluster = Cluster.stopped(S1, S2, S3);
        cluster.environment().useTiming(S1, timing(first));
        cluster.environment().useTiming(S2, timing(second));
        cluster.environment().useTiming(S3, timing(third));
        cluster.boot().elect(S1).settle();
        cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE));
        return cluster.runFor(Duration.ofMillis(100));
    }

    private static void restartWith(Cluster cluster, NodeId id, int millis) {
        cluster.environment().useTiming(id, timing(millis));
        cluster.crash(id).restart(id);
    }

    private static Timing timing(int millis) {
        Timing usual = SimSettings.timing(2 * millis);
        return new Timing(
                usual.heartbeat(),
                Duration.ofMillis(millis),
                usual.electionMax(),
                usual.hello(),
                usual.probe(),
                usual.firstWord(),
                usual.clockDriftPercent());
    }
}
