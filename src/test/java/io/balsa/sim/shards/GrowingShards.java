package io.balsa.sim.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One seed in which shards grow while links fail, and after they have healed. It checks both promises of the manual: no
 * node holds much more than its quota, and a shard with a sound majority gets its part of the free room.
 */
public final class GrowingShards {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final long QUOTA = 40_000;
    private static final Duration ROUND = Duration.ofMillis(200);

    /** The clients of a shard send a tenth of the quota in each second. About a third of that need not wait. */
    private static final int COMMANDS_IN_ROUND = 8;

    private static final int ROUNDS_WITH_FAULT = 60;

    /** Some faults matter only when a node is nearly full, and last so much longer. */
    private static final int MORE_ROUNDS_TO_FILL = 90;

    private static final int ROUNDS_TO_NOTICE = 8;
    private static final int ROUNDS_TO_HEAL = 15;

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
    private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
    private List<String> growing;
    private List<NodeId> minority = List.of();
    private List<NodeId> stuck = List.of();

    /** The highest offer of the stuck node for each group. */
    private final Map<String, Long> offersOfStuck = new HashMap<>();

    /** The most parts into which the faults so far may have divided the free room. */
    private int parts = 1;

    private boolean hasRestarted;

    /** The node that has restarted while no other node could reach it. */
    private Optional<ShardedNode> restartedDeaf = Optional.empty();

    private enum Fault {
        DEAF_NODE(Situation.GROWTH_BESIDE_A_DEAF_NODE),
        SPLIT(Situation.GROWTH_ON_BOTH_SIDES_OF_A_SPLIT),
        ONE_WAY_LINKS(Situation.GROWTH_BESIDE_A_ONE_WAY_LINK),
        ONE_WAY_SPLIT(Situation.GROWTH_ON_BOTH_SIDES_OF_A_ONE_WAY_SPLIT),
        MUTE_NODE(Situation.GROWTH_BESIDE_A_MUTE_NODE),
        /** A node hears greetings, but gets no entries. */
        STUCK_NODE(Situation.GROWTH_BEYOND_THE_OFFER_OF_A_STUCK_NODE);

        private final Situation aim;

        Fault(Situation aim) {
            this.aim = aim;
        }

        static List<Fault> ofLinks() {
            return List.of(DEAF_NODE, SPLIT, ONE_WAY_LINKS, ONE_WAY_SPLIT, MUTE_NODE);
        }

        boolean isSplit() {
            return this == SPLIT || this == ONE_WAY_SPLIT;
        }
    }

    /** What the seeds exist for. Each counts only when its effect was seen. */
    public enum Situation {
        GROWTH_BESIDE_A_DEAF_NODE,
        GROWTH_BESIDE_A_MUTE_NODE,
        GROWTH_BESIDE_A_ONE_WAY_LINK,
        GROWTH_ON_BOTH_SIDES_OF_A_SPLIT,
        GROWTH_ON_BOTH_SIDES_OF_A_ONE_WAY_SPLIT,
        GROWTH_BEYOND_THE_OFFER_OF_A_STUCK_NODE,
        GROWTH_BESIDE_A_REPLICA_MARKED_AS_SET_BACK,
        GROWTH_AFTER_A_RESTART_IN_A_FAULT,
        REFUSAL_FOR_A_FULL_NODE,
        REFUSAL_FOR_WITHHELD_ROOM,
        GROWTH_INTO_WITHHELD_ROOM_AFTER_HEALING,
        LEADERSHIP_RIGHT_AFTER_A_DEAF_RESTART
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

    /** Plays a seed, and returns the situations that it has reached. */
    public static Set<Situation> play(long seed) {
        List<Fault> ofLinks = Fault.ofLinks();
        Fault fault = seed % 7 == 0 ? Fault.STUCK_NODE : ofLinks.get((int) ((seed - 1) % ofLinks.size()));
        GrowingShards run = new GrowingShards(seed, fault.isSplit() || seed % 2 == 0 ? 5 : 3);
        run.prepare(seed % 3 == 0);
        if (fault == Fault.SPLIT && seed % 2 == 0) {
            run.growing = SET.groups(); // so that most splits have a growing shard on each side
        }
        run.growUnder(fault);
        run.growAfterHealing();
        return run.reached;
    }

    private void prepare(boolean setsBack) {
        grow(2, 1);
        all.forEach(node -> usedBeforeFault.put(node, usedOn(node)));
        if (setsBack) {
            setBack(cluster.node(shuffled(all).get(0)));
        }
        grow(5, 1);
        growing = shuffled(SET.groups()).subList(0, 1 + random.nextInt(SET.count()));
        if (random.nextInt(4) == 0) {
            cut(shuffled(Fault.ofLinks()).get(0));
            grow(15, COMMANDS_IN_ROUND);
            network.heal();
        }
    }

    private void growUnder(Fault fault) {
        cut(fault);
        grow(ROUNDS_TO_NOTICE, COMMANDS_IN_ROUND);
        Map<String, Long> before = sizes();
        grow(ROUNDS_WITH_FAULT / 3 - ROUNDS_TO_NOTICE, COMMANDS_IN_ROUND);
        Map<String, Long> beforeRestart = sizes();
        if (random.nextInt(6) == 0) {
            restart(cluster.node(shuffled(all).get(0)));
        }
        grow(ROUNDS_WITH_FAULT * 2 / 3 - LAST_ROUNDS, COMMANDS_IN_ROUND);
        grow(fault.isSplit() || fault == Fault.STUCK_NODE ? MORE_ROUNDS_TO_FILL : 0, COMMANDS_IN_ROUND);
        requireGrowth();
        List<String> grown = grownSince(before);
        note(fault.aim, grown.stream().anyMatch(group -> hasFelt(fault, group, grown)));
        note(
                Situation.GROWTH_AFTER_A_RESTART_IN_A_FAULT,
                hasRestarted && !grownSince(beforeRestart).isEmpty());
        note(
                Situation.GROWTH_BESIDE_A_REPLICA_MARKED_AS_SET_BACK,
                grown.stream().anyMatch(group -> !markedAsSetBack(group).isEmpty()));
    }

    /** Whether a shard that has grown had to get past the fault. */
    private boolean hasFelt(Fault fault, String group, List<String> grown) {
        return switch (fault) {
            case SPLIT, ONE_WAY_SPLIT ->
                isLedByMinority(group)
                        && grown.stream()
                                .anyMatch(other -> !isLedByMinority(other)
                                        && !Collections.disjoint(nodesOf(group), nodesOf(other)));
            case STUCK_NODE ->
                cluster.sizeOf(group) - ShardCode.COMMAND_BYTES > offersOfStuck.getOrDefault(group, Long.MAX_VALUE);
            case DEAF_NODE, MUTE_NODE, ONE_WAY_LINKS ->
                nodesOf(group).stream()
                        .flatMap(node -> cluster.node(node).shards().led().stream())
                        .filter(report -> report.group().equals(group))
                        .anyMatch(report -> report.silent().stream().anyMatch(node -> !areLinked(report.node(), node)));
        };
    }

    private boolean isLedByMinority(String group) {
        return nodesOf(group).stream().filter(minority::contains).count() > SET.replicas() / 2;
    }

    /** Ends all faults. Each shard must then get all the room that is left. */
    private void growAfterHealing() {
        List<String> heldBack = growing.stream().filter(this::wasHeldBack).toList();
        Map<String, Long> before = sizes();
        boolean hasLed = leadsAfterDeafRestart();
        network.heal();
        cluster.nodes().forEach(node -> node.drop(any -> false));
        stuck = List.of();
        grow(1, COMMANDS_IN_ROUND);
        note(Situation.LEADERSHIP_RIGHT_AFTER_A_DEAF_RESTART, !hasLed && leadsAfterDeafRestart());
        grow(ROUNDS_TO_HEAL - 1, COMMANDS_IN_ROUND);
        replaceSetBack();
        parts = 1;
        refused.clear();
        growing.forEach(group -> cluster.refusals(group).clear());
        requireGrowth();
        note(Situation.GROWTH_INTO_WITHHELD_ROOM_AFTER_HEALING, !Collections.disjoint(heldBack, grownSince(before)));
    }

    private boolean leadsAfterDeafRestart() {
        return restartedDeaf.stream()
                .flatMap(node -> node.shards().led().stream())
                .anyMatch(report -> growing.contains(report.group()));
    }

    private void replaceSetBack() {
        ShardOperator operator = new ShardOperator(cluster);
        for (String group : new TreeSet<>(setBack.keySet())) {
            setBack.get(group).forEach(node -> operator.replaceIfLost(group, cluster.node(node)));
        }
        grow(setBack.isEmpty() ? 0 : ROUNDS_TO_HEAL, COMMANDS_IN_ROUND);
        setBack.clear();
    }

    private boolean wasHeldBack(String group) {
        return cluster.refusals(group).stream()
                .anyMatch(refusal -> refusal.nextStep().equals(RefusedCommand.RECONNECT));
    }

    private void note(Situation situation, boolean isSeen) {
        if (isSeen) {
            reached.add(situation);
        }
    }

    private Map<String, Long> sizes() {
        return growing.stream().collect(Collectors.toMap(group -> group, cluster::sizeOf));
    }

    private List<String> grownSince(Map<String, Long> before) {
        return growing.stream()
                .filter(group -> cluster.sizeOf(group) > before.get(group))
                .toList();
    }

    private void requireGrowth() {
        Map<String, Long> before = sizes();
        grow(LAST_ROUNDS, COMMANDS_IN_ROUND);
        growing.stream()
                .filter(group -> hasSoundMajority(group) && cluster.sizeOf(group) == before.get(group))
                .forEach(group -> requireRoom(group, "has stopped"));
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.failure()).isEmpty());
    }

    /** Puts older copies in the place of the node's shards, or of all its folders. */
    private void setBack(ShardedNode node) {
        Predicate<String> groups = random.nextBoolean() ? SET.groups()::contains : any -> true;
        Runnable restore = node.snapshotOf(groups);
        grow(2, 1);
        Map<String, Long> synced = node.storedShards().stream()
                .collect(Collectors.toMap(group -> group, group -> durableIndex(node, group)));
        restore.run();
        grow(5, 1);
        node.boot();
        requireLoss(node, synced);
        SET.groups().stream()
                .filter(group -> nodesOf(group).contains(node.id()))
                .forEach(group -> setBack.put(group, Set.of(node.id())));
        if (groups.test(SimEnvironment.GROUP)) {
            setBack.put(SimEnvironment.GROUP, Set.of(node.id()));
        }
    }

    /** Each replica must come back without entries that it had synced. */
    private void requireLoss(ShardedNode node, Map<String, Long> synced) {
        assertThat(synced).isNotEmpty();
        new TreeMap<>(synced).forEach((group, index) -> {
            cluster.environment()
                    .runtime()
                    .runUntil(() -> node.inspection(group).isPresent(), Duration.ofSeconds(10));
            assertThat(node.server(group).recoveredIndex())
                    .as("the log of %s on %s, which was set back", group, node.id())
                    .isLessThan(index);
        });
    }

    private static long durableIndex(ShardedNode node, String group) {
        return node.inspection(group).orElseThrow().durable().index();
    }

    private List<NodeId> markedAsSetBack(String group) {
        return nodesOf(group).stream()
                .filter(replica -> nodesOf(group).stream()
                        .flatMap(node -> cluster.node(node).inspection(group).stream())
                        .anyMatch(server -> server.configuration().isSetBack(replica)))
                .toList();
    }

    /** Drops the entries for a node, and notes the offers that it goes on sending. */
    private void stick(NodeId node) {
        stuck = List.of(node);
        all.forEach(receiver -> cluster.node(receiver).drop(message -> {
            if (message instanceof Hello hello && hello.sender().from().equals(node)) {
                hello.replica()
                        .flatMap(Hello.Replica::quotaOffer)
                        .ifPresent(offer -> offersOfStuck.merge(
                                hello.sender().group(), offer.heap().offered(), Math::max));
            }
            return receiver.equals(node) && message instanceof AppendEntries.Request;
        }));
    }

    private void restart(ShardedNode node) {
        node.kill();
        node.boot();
        hasRestarted = true;
        restartedDeaf = Optional.of(node).filter(_ -> isDeaf(node.id()));
    }

    private boolean isDeaf(NodeId node) {
        return all.stream().allMatch(other -> other.equals(node) || network.isCut(new SimRoute(other, node)));
    }

    private void cut(Fault fault) {
        List<NodeId> nodes = shuffled(all);
        int few = fault.isSplit() ? nodes.size() / 2 : 1;
        minority = nodes.subList(0, few);
        List<NodeId> majority = nodes.subList(few, nodes.size());
        switch (fault) {
            case DEAF_NODE, ONE_WAY_SPLIT -> cut(majority, minority);
            case MUTE_NODE -> cut(minority, majority);
            case SPLIT -> network.partition(minority, all);
            case STUCK_NODE -> stick(nodes.get(0));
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
        sound.removeAll(stuck);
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
                    .forEach(this::onFirstRefusal);
        }
    }

    private void onFirstRefusal(String group) {
        requireRoom(group, "refuses writes");
        reached.add(wasHeldBack(group) ? Situation.REFUSAL_FOR_WITHHELD_ROOM : Situation.REFUSAL_FOR_A_FULL_NODE);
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
                .as(() -> group + " " + failure + " although its nodes have room: " + describe(group))
                .isGreaterThanOrEqualTo(NEARLY_ALL);
    }

    private String describe(String group) {
        return cluster.refusals(group).stream().findFirst() + ", with the sizes "
                + SET.groups().stream().map(cluster::sizeOf).toList() + " on " + layout.replicas() + ", and "
                + minority + " cut off";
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
