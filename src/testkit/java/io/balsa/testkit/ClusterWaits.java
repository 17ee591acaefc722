package io.balsa.testkit;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardOrder;
import io.balsa.shard.LocalShards;
import io.balsa.shard.ShardMap;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The waits of a {@link TestCluster}, for its main group and for its shards. */
record ClusterWaits(TestCluster cluster, Duration limit) {
    private static final Duration PAUSE = Duration.ofMillis(10);

    /** Implements {@link TestCluster#awaitApplied}. */
    void untilApplied() {
        untilApplied(Optional.empty());
        running()
                .flatMap(own -> own.map().sharding().shards().keySet().stream())
                .distinct()
                .toList()
                .forEach(group -> untilApplied(Optional.of(group)));
    }

    /** Does not wait for a shard that cannot apply its log. */
    private void untilApplied(Optional<String> shard) {
        Map<Long, Long> lastIndexByTerm = new HashMap<>();
        until("all running nodes have applied the log of a leader", shard, () -> {
            NodeStates states = new NodeStates(cluster.nodes(), shard);
            if (shard.isPresent() && (states.isPoisoned() || !states.canElect(nodesOf(shard.get())))) {
                return Optional.of(states);
            }
            return states.leader()
                    .filter(leader -> !shard.map(this::mayUpgrade).orElse(true) || states.isUpgraded(leader))
                    .filter(leader -> states.haveApplied(
                            leader,
                            lastIndexByTerm.computeIfAbsent(
                                    states.of(leader).term(),
                                    first -> states.of(leader).last().index())))
                    .map(leader -> states);
        });
    }

    /** Returns none for a shard that was removed meanwhile. */
    private List<NodeId> nodesOf(String shard) {
        return running()
                .flatMap(own -> Stream.ofNullable(own.map().sharding().shards().get(shard)))
                .map(ShardLayout.Shard::settled)
                .max(Comparator.comparingLong(ShardOrder::revision))
                .map(ShardOrder::nodes)
                .orElse(List.of());
    }

    /** A shard gets a new version only when all nodes are in reach and have it, even those without a replica. */
    private boolean mayUpgrade(String shard) {
        List<TestNode> nodes = cluster.nodes();
        return nodes.stream()
                        .allMatch(node ->
                                node.isRunning() && node.side() == nodes.get(0).side())
                && running()
                                .flatMap(own -> own.declared().machines().entrySet().stream())
                                .filter(set -> set.getKey().groups().contains(shard))
                                .map(set -> set.getValue().described().code().versions())
                                .distinct()
                                .count()
                        == 1;
    }

    /** Waits until each running node knows the layout of these sets, and has heard of their leaders. */
    void untilPlaced(Set<String> sets) {
        until(
                "the sets " + sets + " are placed",
                Optional.empty(),
                () -> Optional.of(sets).filter(any -> running().allMatch(own -> isPlaced(sets, own.map()))));
    }

    private static boolean isPlaced(Set<String> sets, ShardMap map) {
        return sets.stream()
                .allMatch(name -> map.sharding()
                        .layout(name)
                        .filter(layout ->
                                map.leaders().keySet().containsAll(layout.set().groups()))
                        .isPresent());
    }

    private Stream<LocalShards> running() {
        return cluster.nodes().stream()
                .filter(TestNode::isRunning)
                .map(node -> node.process().orElseThrow().shards());
    }

    TestNode untilLed(Optional<String> shard) {
        return until("a majority follows one leader", shard, () -> new NodeStates(cluster.nodes(), shard).leader());
    }

    /** @param shard whose replicas a failure describes; empty for the main group */
    <T> T until(String what, Optional<String> shard, Supplier<Optional<T>> attempt) {
        long begin = System.nanoTime();
        while (true) {
            cluster.check();
            Optional<T> value = attempt.get();
            cluster.throwIfFailed();
            if (value.isPresent()) {
                return value.get();
            }
            if (System.nanoTime() - begin > TimeUnit.NANOSECONDS.convert(limit)) {
                throw new AssertionError("waited " + limit.toMillis() + " ms in vain until " + what
                        + shard.map(group -> " in " + group).orElse("") + ". The nodes are:"
                        + new NodeStates(cluster.nodes(), shard));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
