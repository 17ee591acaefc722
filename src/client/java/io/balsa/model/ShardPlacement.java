package io.balsa.model;

import io.balsa.InternalApi;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the nodes of the shards of one set, and their order as leaders. It evens out first the replicas, then
 * the leaders, and then the nodes that take over from each leader. No two replicas of a shard are in one zone,
 * so the nodes of a small zone may get more than the others.
 */
@InternalApi
public final class ShardPlacement {
    private final NavigableMap<NodeId, String> zones;

    /** The nodes of each shard of the earlier sets, and of each new one so far. The first node leads. */
    private final List<List<NodeId>> shards = new ArrayList<>();

    private final int earlierShards;

    /** @param zones the zone of each node; empty texts if the nodes name none */
    public ShardPlacement(SortedMap<NodeId, String> zones, List<ShardLayout> earlier) {
        this.zones = new TreeMap<>(zones);
        this.zones.replaceAll((node, zone) -> zone.isEmpty() ? node.name() : zone);
        earlier.forEach(layout -> shards.addAll(layout.replicas()));
        this.earlierShards = shards.size();
    }

    /**
     * Returns why a set cannot be placed on these nodes, and what to do; empty if it can.
     *
     * @param least the fewest replicas that will do. Too few nodes for all replicas get one each
     */
    public static Optional<String> obstacle(ShardSet set, SortedMap<NodeId, String> zones, int least) {
        List<NodeId> without = zones.keySet().stream()
                .filter(node -> zones.get(node).isEmpty())
                .toList();
        Set<String> names = new TreeSet<>(zones.values());
        if (zones.size() < least) {
            return Optional.of("the only nodes are " + zones.keySet() + ". Add nodes until each replica has one");
        } else if (without.isEmpty() && names.size() < Math.min(set.replicas(), zones.size())) {
            return Optional.of("the only zones are " + names + ". Add zones until each replica has one, or name none");
        }
        return without.isEmpty() || without.size() == zones.size()
                ? Optional.empty()
                : Optional.of(without + " name no zone. Name a zone on all nodes, or on none");
    }

    /** Returns the nodes of each shard. Call it once, for a set without an {@link #obstacle}. */
    public List<List<NodeId>> place(ShardSet set) {
        for (int i = 0; i < set.count(); i++) {
            List<NodeId> nodes = new ArrayList<>();
            fill(nodes, set.replicas());
            shards.add(nodes);
        }
        evenOut((shard, node) -> true, List.copyOf(newShards()));
        return chooseLeaders();
    }

    /**
     * Returns the nodes of each shard after the moves that are needed: away from nodes that are not among these,
     * and from a zone that has two replicas. Call it in place of {@link #place}.
     *
     * @param balance whether more replicas may move, to even out their numbers
     */
    public List<List<NodeId>> rearrange(ShardLayout layout, boolean balance) {
        List<List<NodeId>> before = layout.replicas();
        List<List<NodeId>> planned = arranged(before, layout.set(), balance);
        if (planned.equals(before)) {
            return before;
        }
        // A changed plan starts from where the shards are, so that it takes back the moves that have not begun.
        List<List<NodeId>> present = balance
                ? layout.shards().stream().map(shard -> shard.order().nodes()).toList()
                : before;
        return arranged(present, layout.set(), balance).equals(present) ? present : chooseLeaders();
    }

    private List<List<NodeId>> arranged(List<List<NodeId>> before, ShardSet set, boolean balance) {
        newShards().clear();
        for (List<NodeId> nodes : before) {
            List<NodeId> staying = new ArrayList<>();
            for (NodeId node : nodes) {
                addIfFitting(node, staying);
            }
            shards.add(staying);
        }
        newShards().forEach(nodes -> fill(nodes, set.replicas()));
        evenOut((shard, node) -> balance || !before.get(shard).contains(node), before);
        return newShards();
    }

    private void addIfFitting(NodeId node, List<NodeId> nodes) {
        if (zones.containsKey(node) && fits(node, nodes)) {
            nodes.add(node);
        }
    }

    private boolean fits(NodeId node, List<NodeId> others) {
        return others.stream().map(zones::get).noneMatch(zones.get(node)::equals);
    }

    /**
     * Moves replicas as long as one can go to a node that has at least two fewer. Among equals it takes a shard
     * with the fewest moves so far, so that each shard keeps most of its nodes.
     */
    private void evenOut(BiPredicate<Integer, NodeId> mayMove, List<List<NodeId>> before) {
        Optional<Move> best;
        do {
            Map<NodeId, Long> load = loads();
            ToLongFunction<Move> gain = move -> load.get(move.from()) - load.get(move.to());
            best = IntStream.range(0, before.size())
                    .boxed()
                    .flatMap(shard -> usefulMoves(shard, load))
                    .filter(move -> mayMove.test(move.shard(), move.from()))
                    .max(Comparator.comparingLong(gain)
                            .thenComparingLong(move -> newShards().get(move.shard()).stream()
                                    .filter(before.get(move.shard())::contains)
                                    .count()));
            best.ifPresent(move -> Collections.replaceAll(newShards().get(move.shard()), move.from(), move.to()));
        } while (best.isPresent());
    }

    private record Move(int shard, NodeId from, NodeId to) {}

    private Stream<Move> usefulMoves(int shard, Map<NodeId, Long> load) {
        List<NodeId> nodes = newShards().get(shard);
        List<Move> moves = new ArrayList<>();
        for (NodeId from : nodes) {
            Set<String> taken = new HashSet<>();
            nodes.forEach(node -> taken.add(zones.get(node)));
            taken.remove(zones.get(from));
            zones.keySet().stream()
                    .filter(to -> load.get(from) - load.get(to) >= 2 && !taken.contains(zones.get(to)))
                    .min(Comparator.comparingLong(load::get))
                    .ifPresent(to -> moves.add(new Move(shard, from, to)));
        }
        return moves.stream();
    }

    private Map<NodeId, Long> loads() {
        Map<NodeId, Long> load = new HashMap<>();
        zones.keySet().forEach(node -> load.put(node, count(shard -> shard.contains(node))));
        return load;
    }

    private List<List<NodeId>> chooseLeaders() {
        List<List<NodeId>> unordered = List.copyOf(newShards());
        newShards().clear();
        for (List<NodeId> nodes : unordered) {
            chooseLeader(nodes);
            shards.add(nodes);
        }
        IntStream.range(earlierShards, shards.size()).forEach(this::chooseSuccessor);
        return newShards();
    }

    private List<List<NodeId>> newShards() {
        return shards.subList(earlierShards, shards.size());
    }

    /**
     * Among equals it takes nodes that share few shards, so that many nodes share the work of one that fails.
     */
    private void fill(List<NodeId> chosen, int replicas) {
        Map<NodeId, Long> load = loads();
        Map<String, Double> loadOfZone =
                zones.keySet().stream().collect(Collectors.groupingBy(zones::get, Collectors.averagingLong(load::get)));
        Comparator<NodeId> order = Comparator.<NodeId>comparingLong(load::get)
                .thenComparingDouble(node -> loadOfZone.get(zones.get(node)))
                .thenComparingLong(
                        node -> count(shard -> shard.contains(node) && !Collections.disjoint(shard, chosen)));
        while (chosen.size() < Math.min(replicas, zones.size())) {
            chosen.add(zones.keySet().stream()
                    .filter(node -> fits(node, chosen))
                    .min(order)
                    .orElseThrow());
        }
    }

    /**
     * Gives one more leadership to the node that has the fewest. If that node has no replica of this shard, a chain
     * of nodes leads to it, in which each takes one shard and passes another on. A breadth-first search finds the
     * chain.
     */
    private void chooseLeader(List<NodeId> shard) {
        Map<NodeId, List<NodeId>> takes = new LinkedHashMap<>();
        Deque<List<NodeId>> offered = new ArrayDeque<>(List.of(shard));
        while (!offered.isEmpty()) {
            List<NodeId> next = offered.remove();
            for (NodeId node :
                    next.stream().filter(one -> !takes.containsKey(one)).toList()) {
                takes.put(node, next);
                newShards().stream().filter(ledBy(node)).forEach(offered::add);
            }
        }
        NodeId taker = Collections.min(takes.keySet(), Comparator.comparingLong(node -> count(ledBy(node))));
        while (!shard.contains(taker)) {
            List<NodeId> passed = takes.get(taker);
            NodeId giver = passed.get(0);
            Collections.swap(passed, 0, passed.indexOf(taker));
            taker = giver;
        }
        Collections.swap(shard, 0, shard.indexOf(taker));
    }

    /** Puts the node second that would so far inherit the fewest shards of the same leader. */
    private void chooseSuccessor(int position) {
        List<NodeId> shard = shards.get(position);
        List<NodeId> successors = shards.subList(0, position).stream()
                .filter(ledBy(shard.get(0)))
                .flatMap(other -> other.stream().skip(1).limit(1))
                .toList();
        shard.subList(1, shard.size()).sort(Comparator.comparingInt(node -> Collections.frequency(successors, node)));
    }

    private static Predicate<List<NodeId>> ledBy(NodeId node) {
        return shard -> shard.get(0).equals(node);
    }

    private long count(Predicate<List<NodeId>> condition) {
        return shards.stream().filter(condition).count();
    }
}
