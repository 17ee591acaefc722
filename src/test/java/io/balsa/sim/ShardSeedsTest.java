package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shards are placed and founded under kills, power cuts and partitions, and then lose folders too. Each keeps one
 * history, and serves in the end if a majority of its folders is left. {@code -Dsim.shards=N} runs N seeds.
 */
@Tag("slow")
final class ShardSeedsTest {
    private static final int FAULTS = 12;
    private static final NetworkConditions LOSSY = new NetworkConditions(
            0.02, 0.02, Duration.ofMillis(1), Duration.ofMillis(10), 0.01, Duration.ofMillis(200));

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.shards", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachShardKeepsOneHistory(long seed) {
        new Run(seed).play();
    }

    /** Such a shard may never begin, so this checks only that none begins twice. */
    @ParameterizedTest
    @MethodSource("seeds")
    void foldersThatAreLostDuringTheFoundingBeginNoSecondHistory(long seed) {
        Run run = new Run(seed);
        run.cluster.bootAll();
        run.cluster.load(Duration.ofMillis(run.random.nextInt(500, 3000)));
        run.disturb(run::loseFolders);
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(new Run(0).play()).isEqualTo(new Run(0).play());
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ShardSet set;
        private final ShardedCluster cluster;
        private final SimNetwork network;
        private final Map<String, Set<NodeId>> lost = new HashMap<>();

        Run(long seed) {
            int size = 3 + (int) (seed % 4);
            random = new SplittableRandom(seed);
            set = new ShardSet("accounts", 6 - (int) (seed % 5), size >= 5 && seed % 3 == 0 ? 5 : 3);
            cluster = new ShardedCluster(seed, size, set);
            network = cluster.environment().network();
            network.use(LOSSY);
            set.groups().forEach(group -> lost.put(group, new TreeSet<>()));
        }

        /** Returns the hash of all messages. */
        long play() {
            cluster.bootAll();
            disturb(ShardedNode::kill);
            cluster.found();
            disturb(this::loseFolders);
            cluster.awaitServed(set.groups().stream()
                    .filter(group -> lost.get(group).size() <= set.replicas() / 2)
                    .toList());
            return cluster.environment().runtime().traceHash().value();
        }

        private void disturb(Consumer<ShardedNode> fault) {
            List<NodeId> all = cluster.nodes().stream().map(ShardedNode::id).toList();
            for (int i = 0; i < FAULTS; i++) {
                ShardedNode node = any(cluster.nodes());
                switch (random.nextInt(6)) {
                    case 0 -> node.cutPower();
                    case 1 -> fault.accept(node);
                    case 2 -> network.partition(List.of(node.id()), all);
                    case 3 -> cluster.bootAll();
                    default -> heal();
                }
                cluster.load(Duration.ofMillis(random.nextInt(100, 1200)));
                assertThat(cluster.nodes())
                        .allSatisfy(one -> assertThat(one.failure()).isEmpty());
            }
            heal();
        }

        private void heal() {
            network.heal();
            cluster.bootAll();
        }

        /** Deletes the folder of one shard, of all shards, or of all groups. */
        private void loseFolders(ShardedNode node) {
            Predicate<String> groups =
                    any(List.<Predicate<String>>of(any(set.groups())::equals, lost::containsKey, group -> true));
            node.storedShards().stream().filter(groups).forEach(group -> lost.get(group)
                    .add(node.id()));
            node.lose(groups);
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
