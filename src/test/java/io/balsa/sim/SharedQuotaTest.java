package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The groups of a node share its quota. {@code -Dsim.quotas=N} runs N seeds. */
@Tag("long")
final class SharedQuotaTest {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final String HOT = SET.group(0);
    private static final long QUOTA = 100_000;

    private ShardedCluster cluster;
    private ShardLayout layout;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.quotas", 1));
    }

    private void start(long seed, int nodes) {
        cluster = new ShardedCluster(seed, nodes, SET);
        cluster.environment().network().passObjects();
        cluster.nodes().forEach(node -> node.limitTo(QUOTA));
        layout = cluster.found();
    }

    /** In each group, the command that reaches the limit is still applied. */
    private void write(List<String> groups, int commands) {
        groups.forEach(group -> cluster.burst(group, commands));
        cluster.environment().runtime().runFor(Duration.ofMillis(100));
        for (ShardedNode node : cluster.nodes()) {
            assertThat(Sharding.NONE.placing(layout).groupsOn(node.id()).stream()
                            .mapToLong(cluster::sizeOf)
                            .sum())
                    .as("the groups on %s", node.id())
                    .isLessThanOrEqualTo(QUOTA + SET.count() * ShardCode.COMMAND_BYTES);
        }
    }

    private void fillHotShard() {
        for (int round = 0; round < 1000 && cluster.refused() == 0; round++) {
            write(List.of(HOT), 20);
        }
        assertThat(cluster.refused()).isPositive();
    }

    @Test
    void aHotShardIsRefusedOnlyWhenTheNodeIsFullAndSmallOnesGoOn() {
        start(1, 3);

        fillHotShard();

        assertThat(cluster.sizeOf(HOT)).isGreaterThan(QUOTA * 9 / 10);
        cluster.awaitServed(SET.groups().subList(1, 4));
    }

    @Test
    void aShardGrowsWhileOneOfItsNodesIsDownAndUnknownToTheOthers() {
        start(1, 3);
        cluster.nodes().forEach(ShardedNode::kill);
        cluster.nodes().subList(0, 2).forEach(ShardedNode::boot);

        fillHotShard();

        assertThat(cluster.sizeOf(HOT)).isGreaterThan(QUOTA * 8 / 10);
    }

    @Test
    void theNodeWithTheLeastRoomDecides() {
        start(1, 3);
        ShardedNode follower = cluster.node(layout.replicas().get(0).get(2));
        follower.kill();
        follower.limitTo(QUOTA / 4);
        follower.boot();
        cluster.environment().runtime().runFor(Duration.ofSeconds(3));

        fillHotShard();

        assertThat(cluster.sizeOf(HOT)).isBetween(QUOTA / 8, QUOTA / 4);
    }

    @Test
    void anIdleClusterChangesNoAllotment() {
        start(1, 3);
        cluster.environment().runtime().runFor(Duration.ofSeconds(5));
        List<Integer> before =
                SET.groups().stream().map(cluster::checkedCommits).toList();

        cluster.environment().runtime().runFor(Duration.ofSeconds(20));

        assertThat(SET.groups()).map(cluster::checkedCommits).isEqualTo(before);
    }

    /** The cluster also checks that all replicas apply the same commands. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noNodeExceedsItsQuotaUnderFaults(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(seed, 3 + (int) (seed % 3));
        for (int phase = 0; phase < 12; phase++) {
            disturb(cluster.nodes().get(random.nextInt(cluster.nodes().size())), random.nextInt(5));
            List<String> growing =
                    SET.groups().stream().filter(any -> random.nextBoolean()).toList();
            int commands = random.nextInt(1, 30);
            IntStream.range(0, random.nextInt(3, 25)).forEach(round -> write(growing, commands));
        }
        disturb(cluster.nodes().get(0), 2);
        fillHotShard();
    }

    private void disturb(ShardedNode node, int fault) {
        switch (fault) {
            case 0 -> node.cutPower();
            case 1 ->
                cluster.environment()
                        .network()
                        .partition(
                                List.of(node.id()),
                                cluster.nodes().stream().map(ShardedNode::id).toList());
            default -> {
                cluster.environment().network().heal();
                cluster.bootAll();
            }
        }
    }
}
