package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardOperator;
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
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shards are placed and founded under kills, power cuts and partitions, and then lose folders or move. Each
 * keeps one history, and serves in the end if a majority of its folders is left. Raft's own checks watch every group.
 * {@code -Dsim.shards=N} runs N seeds, from {@code -Dsim.firstShardSeed} on.
 */
@Tag("long")
final class ShardSeedsTest {
    private static final int FAULTS = 12;
    private static final NetworkConditions LOSSY = new NetworkConditions(
            0.02, 0.02, Duration.ofMillis(1), Duration.ofMillis(10), 0.01, Duration.ofMillis(200));

    private static final Settings.Snapshots OFTEN =
            new Settings.Snapshots(1024, 1, 1024, 20, 0, 0, 2, 256, 4, Duration.ofSeconds(1), Long.MAX_VALUE);

    private static final Tuning SMALL_FILES = Tuning.LOOSE.withSnapshots(OFTEN);

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("sim.firstShardSeed", 1), seed -> seed + 1)
                .limit(Long.getLong("sim.shards", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachShardKeepsOneHistory(long seed) {
        new Run(seed).play();
    }

    /**
     * The operator changes plans at any moment, and asks for what must be refused. One node may lose its folders.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void shardsComeToRestAfterMovesUnderFaults(long seed) {
        new Run(seed, 1).move();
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

    /** Six nodes are in three zones, and one that is to get shards has other code until the faults end. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noVoteMovesToOtherCodeOrIntoATakenZone(long seed) {
        new Run(seed, 6, new ShardSet("accounts", 2, 3)).moveAmongZones();
    }

    /** Segments and the redo log are small, syncs take time, and the power of all nodes fails at once. */
    @ParameterizedTest
    @MethodSource("seeds")
    void busyShardsLoseNothingWhenAllPowerFails(long seed) {
        new Run(seed, 4, new ShardSet("accounts", 3, 3), SMALL_FILES).cutAllPower();
    }

    /** Each replica of a shard purges its files and the redo log several times a second. */
    @ParameterizedTest
    @MethodSource("seeds")
    void purgingShardsLoseNothingWhenAllPowerFails(long seed) {
        Run run = new Run(seed, 4, new ShardSet("accounts", 3, 3), SMALL_FILES);
        run.cluster
                .nodes()
                .forEach(node -> node.purgeWithin(Duration.ofMillis(200L << (seed % 3)), SMALL_FILES, false));
        run.cutAllPower();
        assertThat(run.cluster.nodes())
                .flatMap(node -> node.storedShards().stream().map(node::folder).toList())
                .hasSizeGreaterThanOrEqualTo(9)
                .allMatch(folder -> folder.exists("purged"));
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(new Run(4, 1).move()).isEqualTo(new Run(4, 1).move());
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ShardSet set;
        private final ShardedCluster cluster;
        private final ShardOperator operator;
        private final SimNetwork network;
        private final Map<String, Set<NodeId>> lost = new HashMap<>();

        Run(long seed) {
            this(seed, 0);
        }

        Run(long seed, int spareNodes) {
            this(
                    seed,
                    3 + spareNodes + (int) (seed % 4),
                    new ShardSet("accounts", 6 - (int) (seed % 5), seed % 4 >= 2 && seed % 3 == 0 ? 5 : 3));
        }

        Run(long seed, int size, ShardSet set) {
            this(seed, size, set, Tuning.ORDINARY, Tuning.ORDINARY.withSnapshots(OFTEN));
        }

        Run(long seed, int size, ShardSet set, Tuning only) {
            this(seed, size, set, only, only);
        }

        private Run(long seed, int size, ShardSet set, Tuning one, Tuning other) {
            this.set = set;
            random = new SplittableRandom(seed);
            cluster = new ShardedCluster(seed, size, set, random.nextBoolean() ? one : other);
            operator = new ShardOperator(cluster);
            network = cluster.environment().network();
            network.use(LOSSY);
            if (seed % 4 != 0) {
                network.passObjects(); // encoding takes nearly half of the time
            }
            set.groups().forEach(group -> lost.put(group, new TreeSet<>()));
        }

        void moveAmongZones() {
            cluster.inZones(3).found();
            ShardedNode newcomer = any(cluster.nodes().subList(3, 6));
            operator.drain(newcomer);
            operator.awaitRest();
            operator.moveToOtherCode(
                    newcomer,
                    any(List.of(ShardCode.OTHER_RECORDS, ShardCode.OTHER_STATE)),
                    cluster.nodes().subList(0, 3).toArray(ShardedNode[]::new));
            disturb(ShardedNode::kill, random.nextBoolean() ? this::operate : () -> {});
            newcomer.restartWith(ShardCode.USUAL);
            assertThat(IntStream.range(0, 100).anyMatch(attempt -> !operator.refillSuspended(newcomer)))
                    .isTrue();
            operator.balance();
            operator.awaitRest();
            cluster.awaitServed(set.groups());
            assertThat(set.groups()).allMatch(group -> cluster.checkedCommits(group) > 20);
        }

        void play() {
            cluster.bootAll();
            disturb(ShardedNode::kill);
            cluster.found();
            disturb(this::loseFolders);
            cluster.awaitServed(set.groups().stream()
                    .filter(group -> lost.get(group).size() <= set.replicas() / 2)
                    .toList());
        }

        void cutAllPower() {
            cluster.nodes().forEach(node -> node.delaySyncs(Duration.ofNanos(random.nextInt(3_000_000))));
            cluster.found();
            operator.drain(any(cluster.nodes()));
            long replays =
                    IntStream.range(0, 4).mapToLong(cut -> cutPowerUnderLoad()).sum();
            operator.balance();
            operator.awaitRest();
            cluster.awaitServed(set.groups());
            assertThat(replays).as("folders that needed the redo log").isPositive();
        }

        /** A partition first gives a leader entries that it must truncate. Returns how many folders need a replay. */
        private long cutPowerUnderLoad() {
            network.partition(
                    List.of(any(cluster.nodes()).id()),
                    cluster.nodes().stream().map(ShardedNode::id).toList());
            cluster.load(Duration.ofMillis(random.nextInt(100, 900)));
            network.heal();
            cluster.load(Duration.ofMillis(random.nextInt(300, 900)));
            set.groups().forEach(group -> cluster.burst(group, 3));
            cluster.environment().runtime().runFor(Duration.ofNanos(random.nextInt(20_000_000)));
            cluster.nodes().forEach(ShardedNode::cutPower);
            long marked = cluster.nodes().stream()
                    .flatMap(node -> node.storedShards().stream().map(node::folder))
                    .filter(folder -> folder.exists("redo"))
                    .count();
            cluster.found();
            return marked;
        }

        /** Returns the hash of all messages. */
        long move() {
            cluster.found();
            ShardedNode unlucky = any(cluster.nodes());
            operator.drain(any(cluster.nodes()));
            disturb(node -> loseFolders(unlucky), this::operate);
            cluster.load(Duration.ofSeconds(2));
            Stream.concat(Stream.of(SimEnvironment.GROUP), set.groups().stream())
                    .forEach(group -> operator.replaceIfLost(group, unlucky));
            operator.balance();
            operator.awaitRest();
            cluster.awaitServed(set.groups());
            return cluster.environment().runtime().traceHash().value();
        }

        private void operate() {
            List<String> one = List.of(any(cluster.nodes()).id().name());
            List<String> all =
                    cluster.nodes().stream().map(node -> node.id().name()).toList();
            switch (random.nextInt(6)) {
                case 0 -> operator.change(any(set.groups()), Members.removing(one.get(0)));
                case 1 -> operator.ask(SimEnvironment.GROUP, new AdminQuestion.MoveShards(all, List.of(), false));
                case 2 -> operator.ask(SimEnvironment.GROUP, new AdminQuestion.MoveShards(List.of(), all, false));
                default ->
                    operator.ask(
                            SimEnvironment.GROUP,
                            new AdminQuestion.MoveShards(one, random.nextBoolean() ? all : List.of(), false));
            }
        }

        private void disturb(Consumer<ShardedNode> fault) {
            disturb(fault, () -> {});
        }

        private void disturb(Consumer<ShardedNode> fault, Runnable beforeEach) {
            List<NodeId> all = cluster.nodes().stream().map(ShardedNode::id).toList();
            for (int i = 0; i < FAULTS; i++) {
                beforeEach.run();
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
            node.storedShards().stream()
                    .filter(groups)
                    .forEach(group -> lost.get(group).add(node.id()));
            node.lose(groups);
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
