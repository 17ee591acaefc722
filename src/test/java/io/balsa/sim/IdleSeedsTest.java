package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Faults hit shards that rest, and no client or timer wakes them afterwards. So a lost wake-up leaves a shard without a
 * leader, a replica behind, or something unexpired. {@code -Dsim.idle=N} runs N seeds, from {@code -Dsim.firstIdleSeed}
 * on.
 */
final class IdleSeedsTest {

    private static final NetworkConditions LOSSY = new NetworkConditions(
            0.05, 0.02, Duration.ofMillis(1), Duration.ofMillis(10), 0.02, Duration.ofMillis(200));

    private RestingShards shards;
    private ShardedCluster cluster;
    private SimNetwork network;
    private SplittableRandom random;

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("sim.firstIdleSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.idle", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shardsHealAndComeToRest(long seed) {
        int size = seed % 10 == 0 ? 5 : seed % 10 == 1 ? 4 : 3;
        shards = RestingShards.of(seed, size, new ShardSet("accounts", 2, size == 5 ? 5 : 3));
        cluster = shards.cluster();
        network = cluster.environment().network();
        random = new SplittableRandom(seed);
        network.use(LOSSY);

        ShardedNode first = any(cluster.nodes());
        if (disturb(first)) {
            shards.await(
                    "other leaders than " + first.id(),
                    Duration.ofSeconds(15),
                    () -> cluster.set().groups().stream()
                            .allMatch(group -> shards.leader(group)
                                    .filter(leader -> leader != first)
                                    .isPresent()));
        }
        for (int left = random.nextInt(6); left > 0; left--) {
            use(any(cluster.set().groups()));
            disturb(any(cluster.nodes()));
        }
        use(any(cluster.set().groups()));
        heal();
        shards.pass(500);
        shards.awaitRest();

        assertThat(cluster.set().groups())
                .allMatch(
                        group -> shards.replicas(group).size() == cluster.set().replicas());
    }

    private void use(String group) {
        shards.pass(random.nextInt(100));
        shards.leader(group).filter(any -> random.nextBoolean()).ifPresent(leader -> cluster.write(group, leader));
        cluster.nodes().stream()
                .filter(any -> random.nextInt(3) == 0)
                .forEach(node -> cluster.readByLease(group, node));
        shards.pass(random.nextInt(random.nextBoolean() ? 100 : 2500));
    }

    /** Returns whether the node can lead no shard any more. */
    private boolean disturb(ShardedNode node) {
        List<NodeId> all = cluster.nodes().stream().map(ShardedNode::id).toList();
        int fault = random.nextInt(11);
        switch (fault) {
            case 0 -> node.cutPower();
            case 1 -> network.partition(List.of(node.id()), all);
            case 2 -> all.forEach(other -> network.cut(new SimRoute(other, node.id())));
            case 3 -> all.forEach(other -> network.cut(new SimRoute(node.id(), other)));
            case 4 -> network.cut(new SimRoute(node.id(), any(all)));
            case 5 -> node.restartWith(ShardCode.EXPIRING);
            case 6 -> node.pause(Duration.ofMillis(random.nextInt(2000)));
            case 7 -> node.hang(any(cluster.set().groups()), Duration.ofMillis(random.nextInt(3000)));
            default -> heal();
        }
        if (random.nextBoolean()) {
            cluster.reset(node);
        }
        return fault <= 3;
    }

    private void heal() {
        network.heal();
        cluster.bootAll();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
