package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSet;
import io.balsa.sim.checks.PaceCounts;
import io.balsa.sim.fixture.SimProcessor;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes with shards whose heartbeats and pulses must slow down. A test fails unless it reaches the rules of the pace
 * that it is for. {@code -Dsim.starved=N} runs N seeds, from {@code -Dsim.firstStarvedSeed} on.
 */
@Tag("long")
final class StarvedShardsSeedsTest {

    /** A command passes so many tasks, with those that wait before it. A quarter are due to the redo log. */
    private static final int TASKS_OF_A_COMMAND = 400;

    /** A container with a quarter of a core stands still for so long in each period of 100 ms. */
    private static final Duration THROTTLED = Duration.ofMillis(75);

    private final EventCounts counts = new EventCounts();
    private RestingShards shards;
    private ShardedCluster cluster;
    private SplittableRandom random;

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("sim.firstStarvedSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.starved", 2));
    }

    /**
     * At the configured interval of 50 ms, busy shards would need more than a node's processor. With longer tasks than
     * these, the leader of the main group would not keep up even at its slowest pace.
     */
    @Test
    void saturatedNodesKeepTheirLeadersReplaceALostOneAndComeToRest() {
        List<Boolean> reachedSlowest = seeds().mapToObj(seed -> {
                    try {
                        return new StarvedShardsSeedsTest().saturate(seed);
                    } catch (AssertionError | RuntimeException failed) {
                        throw new AssertionError("seed " + seed, failed);
                    }
                })
                .toList();

        assertThat(reachedSlowest).as("seeds that reach the slowest heartbeats").contains(true);
    }

    /** Returns whether the heartbeats have reached their slowest pace, as about nine seeds in ten do. */
    private boolean saturate(long seed) {
        int nodes = seed % 4 == 0 ? 5 : 3;
        start(seed, nodes, 3);
        Duration task = Duration.ofMillis(random.nextInt(9, nodes == 5 ? 12 : 16));
        Duration limit = task.multipliedBy(TASKS_OF_A_COMMAND);
        cluster.nodes()
                .forEach(node -> node.useProcessor(Optional.of(
                        new SimProcessor(random.split(), task.dividedBy(4), THROTTLED, random.nextInt(100_000_000)))));
        shards.pass(30_000);

        List<Long> terms = terms();
        for (int round = 0; round < 10; round++) {
            commitInEachShard(limit);
        }
        assertThat(terms()).isEqualTo(terms);

        shards.leader(cluster.set().group(0)).orElseThrow().cutPower();
        shards.await("new leaders", limit.multipliedBy(3), this::haveAllLeaders);
        commitInEachShard(limit);

        cluster.nodes().forEach(node -> node.useProcessor(Optional.empty()));
        cluster.bootAll();
        shards.awaitRest();
        assertReached("slowedHeartbeats", "slowedPulses");
        return counts.get("slowestHeartbeats") > 0;
    }

    /** No processor is slow here, so only the number of shards that are awake slows their ticks down. */
    @ParameterizedTest
    @MethodSource("seeds")
    void manyBusyShardsOnSlowLinksKeepTheirLeadersAndComeToRest(long seed) {
        start(seed, 3, 36);
        cluster.skipRaftChecks();
        Duration delay = Duration.ofMillis(random.nextInt(60, 110));
        cluster.environment().network().use(new NetworkConditions(0, 0, delay, delay, 0, Duration.ZERO));
        shards.pass(3000);
        List<Long> terms = terms();

        cluster.load(Duration.ofSeconds(2));

        shards.awaitRest();
        assertThat(terms()).isEqualTo(terms);
        assertThat(counts.get("slowedPulses")).isZero();
        assertReached("slowedHeartbeats");
    }

    private void start(long seed, int nodes, int count) {
        random = new SplittableRandom(seed);
        shards = RestingShards.of(seed, nodes, new ShardSet("accounts", count, 3));
        cluster = shards.cluster();
        cluster.environment().network().keepOrder();
        cluster.environment()
                .network()
                .addTap(new PaceCounts(
                        SimSettings.timing(600),
                        sender -> cluster.node(sender.from()).tickInterval(sender.group()),
                        counts));
    }

    private boolean haveAllLeaders() {
        return cluster.set().groups().stream()
                .allMatch(group -> shards.leader(group).isPresent());
    }

    private void commitInEachShard(Duration limit) {
        for (String group : cluster.set().groups()) {
            long size = cluster.sizeOf(group);
            cluster.write(group, shards.leader(group).orElseThrow());
            shards.await("command in " + group, limit, () -> cluster.sizeOf(group) > size);
        }
    }

    /** Returns the sum of the shards' terms, and the term of the main group. */
    private List<Long> terms() {
        return List.of(
                shards.terms(),
                cluster.nodes()
                        .get(0)
                        .inspection(SimEnvironment.GROUP)
                        .orElseThrow()
                        .currentTerm());
    }

    private void assertReached(String... rules) {
        assertThat(rules)
                .allSatisfy(rule -> assertThat(counts.get(rule)).as(rule).isPositive());
    }
}
