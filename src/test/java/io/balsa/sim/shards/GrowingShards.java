package io.balsa.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One seed in which shards grow while links fail. It checks both promises of the manual: no node holds much more than
 * its quota, and a shard with a sound majority gets its part of the free room.
 */
public final class GrowingShards {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final long QUOTA = 40_000;
    private static final Duration ROUND = Duration.ofMillis(200);

    /** The clients of a shard send a tenth of the quota in each second. About a third of that need not wait. */
    private static final int COMMANDS_IN_ROUND = 8;

    private static final int ROUNDS_WITH_FAULT = 60;

    /** A split lasts so much longer, so that its two sides could exceed the quota together. */
    private static final int MORE_ROUNDS_WITH_SPLIT = 90;

    /** The part of the promised room that a shard must have before it refuses a write or stops growing. */
    private static final double NEARLY_ALL = 0.85;

    /** A shard that has room must grow in so many rounds at the end. */
    private static final int LAST_ROUNDS = 20;

    private final Random random;
    private final ShardedCluster cluster;
    private final SimNetwork network;
    private final List<NodeId> all;
    private final ShardLayout layout;
    private final Map<NodeId, Long> usedBeforeFault = new HashMap<>();
    private final Map<String, Set<NodeId>> setBack = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private List<String> growing;

    /** The most parts into which the faults so far may have divided the free room. */
    private int parts = 1;

    private boolean hasRestarted;

    private enum Fault {
        DEAF_NODE,
        SPLIT,
        ONE_WAY_LINKS,
        ONE_WAY_SPLIT,
        MUTE_NODE;

        boolean isSplit() {
            return this == SPLIT || this == ONE_WAY_SPLIT;
        }
    }

    private GrowingShards(long seed, int nodes) {
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new ShardedCluster(seed, nodes, SET);
        cluster.skipRaftChecks();
        network = cluster.environment().network();
        network.passObjects();
        all = cluster.nodes().stream().map(ShardedNode::id).toList();
        cluster.nodes().forEach(node -> node.limitTo(QUOTA));
        layout = cluster.found();
        growing = SET.groups();
    }

    public static void play(long seed) {
        Fault fault = Fault.values()[(int) ((seed - 1) % Fault.values().length)];
        new GrowingShards(seed, fault.isSplit() || seed % 2 == 0 ? 5 : 3).play(fault, seed % 3 == 0);
    }

    private void play(Fault fault, boolean setsBack) {
        grow(2, 1);
        all.forEach(node -> usedBeforeFault.put(node, usedOn(node)));
        if (setsBack) {
            setBack(cluster.node(shuffled(all).get(0)));
        }
        grow(5, 1);
        growing = shuffled(SET.groups()).subList(0, 1 + random.nextInt(SET.count()));
        if (random.nextInt(4) == 0) {
            cut(shuffled(List.of(Fault.values())).get(0));
            grow(15, COMMANDS_IN_ROUND);
            network.heal();
        }
        cut(fault);
        grow(ROUNDS_WITH_FAULT / 3, COMMANDS_IN_ROUND);
        if (random.nextInt(6) == 0) {
            restart(cluster.node(shuffled(all).get(0)));
        }
        grow(ROUNDS_WITH_FAULT * 2 / 3 - LAST_ROUNDS, COMMANDS_IN_ROUND);
        grow(fault.isSplit() ? MORE_ROUNDS_WITH_SPLIT : 0, COMMANDS_IN_ROUND);
        requireGrowth();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.failure()).isEmpty());
    }

    private void requireGrowth() {
        Map<String, Long> before = growing.stream().collect(Collectors.toMap(group -> group, cluster::sizeOf));
        grow(LAST_ROUNDS, COMMANDS_IN_ROUND);
        growing.stream()
                .filter(group -> hasSoundMajority(group) && cluster.sizeOf(group) == before.get(group))
                .forEach(group -> requireRoom(group, "has stopped"));
    }

    /** Puts older copies in the place of the node's shards, or of all its folders. */
    private void setBack(ShardedNode node) {
        Predicate<String> groups = random.nextBoolean() ? SET.groups()::contains : any -> true;
        Runnable restore = node.snapshotOf(groups);
        grow(2, 1);
        restore.run();
        grow(5, 1);
        node.boot();
        SET.groups().forEach(group -> setBack.put(group, Set.of(node.id())));
        if (groups.test(SimEnvironment.GROUP)) {
            setBack.put(SimEnvironment.GROUP, Set.of(node.id()));
        }
    }

    private void restart(ShardedNode node) {
        node.kill();
        node.boot();
        hasRestarted = true;
    }

    private void cut(Fault fault) {
        List<NodeId> nodes = shuffled(all);
        int few = fault == Fault.DEAF_NODE || fault == Fault.MUTE_NODE ? 1 : nodes.size() / 2;
        List<NodeId> minority = nodes.subList(0, few);
        List<NodeId> majority = nodes.subList(few, nodes.size());
        switch (fault) {
            case DEAF_NODE, ONE_WAY_SPLIT -> cut(majority, minority);
            case MUTE_NODE -> cut(minority, majority);
            case SPLIT -> network.partition(minority, all);
            case ONE_WAY_LINKS ->
                IntStream.rangeClosed(0, random.nextInt(3))
                        .mapToObj(link -> shuffled(all))
                        .forEach(ends -> network.cut(new SimRoute(ends.get(0), ends.get(1))));
        }
        // The shards of one node that is cut off all find other leaders, so nothing grows unseen.
        if (fault == Fault.ONE_WAY_LINKS || few > 1 || !setBack.isEmpty()) {
            int unreachable = all.stream().mapToInt(this::unreachableFrom).max().orElseThrow();
            parts = Math.max(parts, 1 + unreachable + (setBack.containsKey(SimEnvironment.GROUP) ? 1 : 0));
        }
    }

    private void cut(List<NodeId> senders, List<NodeId> receivers) {
        senders.forEach(from -> receivers.forEach(to -> network.cut(new SimRoute(from, to))));
    }

    /** A node that reaches no other leads no shard, and counts as 0. */
    private int unreachableFrom(NodeId node) {
        long count = all.stream().filter(other -> !areLinked(node, other)).count();
        return (int) count % (all.size() - 1);
    }

    private boolean areLinked(NodeId one, NodeId other) {
        return !network.isCut(new SimRoute(one, other)) && !network.isCut(new SimRoute(other, one));
    }

    private boolean hasSoundMajority(String group) {
        List<NodeId> sound = new ArrayList<>(nodesOf(group));
        sound.removeAll(setBack.getOrDefault(group, Set.of()));
        return sound.stream()
                .anyMatch(one -> sound.stream().anyMatch(other -> !one.equals(other) && areLinked(one, other)));
    }

    private void grow(int rounds, int commands) {
        for (int round = 0; round < rounds; round++) {
            growing.forEach(group -> cluster.burst(group, nodesOf(group), commands));
            cluster.environment().runtime().runFor(ROUND);
            all.forEach(this::requireLimit);
            growing.stream()
                    .filter(group -> !cluster.refusals(group).isEmpty() && refused.add(group))
                    .forEach(group -> requireRoom(group, "refuses writes"));
        }
    }

    private void requireLimit(NodeId node) {
        long excess = QUOTA / 16 + (hasRestarted ? QUOTA / 8 : 0);
        assertThat(usedOn(node)).as("the quota does not hold on %s", node).isLessThanOrEqualTo(QUOTA + excess);
    }

    /** One node of the shard must have taken nearly all the room that is promised there. */
    private void requireRoom(String group, String failure) {
        double best = nodesOf(group).stream()
                .mapToDouble(node -> (usedOn(node) - usedBeforeFault.get(node)) / (double) promisedOn(node))
                .max()
                .orElseThrow();
        assertThat(best)
                .as("%s %s although its nodes have room", group, failure)
                .isGreaterThanOrEqualTo(NEARLY_ALL);
    }

    /** Each group counts with a small guaranteed size, however empty it is. */
    private long promisedOn(NodeId node) {
        long part = (QUOTA - QUOTA / 16 - usedBeforeFault.get(node)) / parts;
        return hasRestarted && parts > 1 ? Math.min(part, QUOTA / 8) : part;
    }

    private long usedOn(NodeId node) {
        return SET.groups().stream()
                .filter(group -> nodesOf(group).contains(node))
                .mapToLong(cluster::sizeOf)
                .sum();
    }

    private List<NodeId> nodesOf(String group) {
        return layout.replicas().get(SET.groups().indexOf(group));
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}
