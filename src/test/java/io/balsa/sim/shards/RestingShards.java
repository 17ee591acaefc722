package io.balsa.sim.shards;

import io.balsa.machine.SessionMachine;
import io.balsa.model.ShardSet;
import io.balsa.role.NodeView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Watches the shards of a {@link ShardedCluster} without sending them anything, because any message would wake them.
 */
public record RestingShards(ShardedCluster cluster) {

    private static final Duration STEP = Duration.ofMillis(100);

    /** Returns a cluster whose shards have begun, and rest. */
    public static RestingShards of(long seed, int size, ShardSet set) {
        ShardedCluster cluster = new ShardedCluster(seed, size, set);
        if (seed % 8 != 0) {
            cluster.environment().network().passObjects();
        }
        cluster.nodes().forEach(node -> node.restartWith(ShardCode.EXPIRING));
        RestingShards shards = new RestingShards(cluster);
        shards.awaitRest();
        return shards;
    }

    public void pass(long millis) {
        cluster.environment().runtime().runFor(Duration.ofMillis(millis));
    }

    public List<ShardedNode> replicas(String group) {
        return cluster.nodes().stream()
                .filter(node -> node.inspection(group).isPresent())
                .toList();
    }

    /** Returns the node that leads in the newest term. */
    public Optional<ShardedNode> leader(String group) {
        return replicas(group).stream()
                .filter(node -> node.inspection(group).orElseThrow().role().equals("Leader"))
                .max(Comparator.comparingLong(
                        node -> node.inspection(group).orElseThrow().currentTerm()));
    }

    public long terms() {
        return cluster.set().groups().stream()
                .mapToLong(group -> leader(group)
                        .orElseThrow()
                        .inspection(group)
                        .orElseThrow()
                        .currentTerm())
                .sum();
    }

    /** Returns how many messages and ticks the servers of all shards have handled. */
    public long handled() {
        return cluster.nodes().stream()
                .flatMap(node -> node.shards().views())
                .mapToLong(NodeView::handledMessages)
                .sum();
    }

    /**
     * Waits until the running replicas of each shard have the leader's whole log, nothing is left to expire, and no
     * server ticks.
     */
    public void awaitRest() {
        await(
                "rest",
                Duration.ofSeconds(90),
                () -> cluster.set().groups().stream().allMatch(this::isSettled) && isSilentFor(700));
    }

    public boolean isSilentFor(long millis) {
        long before = handled();
        pass(millis);
        return handled() == before;
    }

    private boolean isSettled(String group) {
        return leader(group)
                .filter(leader -> replicas(group).stream().allMatch(node -> isSettled(group, node, leader)))
                .isPresent();
    }

    private static boolean isSettled(String group, ShardedNode node, ShardedNode leader) {
        long last = leader.inspection(group).orElseThrow().last().index();
        return node.inspection(group).orElseThrow().commitIndex() == last
                && node.shards().leaderOf(group).equals(Optional.of(leader.id()))
                && node.shards()
                        .map()
                        .leader(group)
                        .filter(report -> report.appliedIndex() == last)
                        .isPresent()
                && ((SessionMachine) node.shards().machineOf(group).orElseThrow()).nextExpiry() == SessionMachine.NEVER;
    }

    public void await(String what, Duration limit, BooleanSupplier condition) {
        long end = cluster.environment().runtime().nanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            cluster.nodes()
                    .forEach(node -> node.failure().ifPresent(cause -> {
                        throw new AssertionError(node.id() + " has failed", cause);
                    }));
            if (cluster.environment().runtime().nanos() > end) {
                throw new AssertionError("no " + what + ": "
                        + cluster.set().groups().stream().map(this::describe).toList());
            }
            pass(STEP.toMillis());
        }
    }

    private String describe(String group) {
        return group
                + (isSettled(group) ? " is settled " : " ")
                + replicas(group).stream()
                        .map(node -> node.inspection(group).orElseThrow())
                        .map(one -> one.id() + " " + one.role() + " " + one.last() + " " + one.commitIndex())
                        .toList();
    }
}
