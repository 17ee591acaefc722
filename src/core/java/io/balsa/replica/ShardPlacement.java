package io.balsa.replica;

import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the nodes of the shards of one new set, and their order as leaders. It evens out first the replicas, then the
 * leaders, and then the nodes that take over from each leader. No two replicas of a shard are in one zone, so the nodes
 * of a small zone may get more than the others.
 */
final class ShardPlacement {
    private final NavigableMap<NodeId, String> zones;

    /** The nodes of each shard of the earlier sets, and of each new one so far. The first node leads. */
    private final List<List<NodeId>> shards = new ArrayList<>();

    private final int earlierShards;

    /** @param zones the zone of each node; empty texts if the nodes name none */
    ShardPlacement(SortedMap<NodeId, String> zones, List<ShardLayout> earlier) {
        this.zones = new TreeMap<>(zones);
        this.zones.replaceAll((node, zone) -> zone.isEmpty() ? node.name() : zone);
        earlier.forEach(layout -> shards.addAll(layout.replicas()));
        this.earlierShards = shards.size();
    }

    /** Returns why a set cannot be placed on these nodes, and what to do; empty if it can. */
    static Optional<String> obstacle(ShardSet set, SortedMap<NodeId, String> zones) {
        List<NodeId> without = zones.keySet().stream()
                .filter(node -> zones.get(node).isEmpty())
                .toList();
        Set<String> names = new TreeSet<>(zones.values());
        if (zones.size() < set.replicas()) {
            return Optional.of("the only nodes are " + zones.keySet() + ". Add nodes until each replica has one");
        } else if (without.isEmpty() && names.size() < set.replicas()) {
            return Optional.of("the only zones are " + names + ". Add zones until each replica has one, or name none");
        }
        return without.isEmpty() || without.size() == zones.size()
                ? Optional.empty()
                : Optional.of(without + " name no zone. Name a zone on all nodes, or on none");
    }

    /** Returns the nodes of each shard. Call it once, for a set without an {@link #obstacle}. */
    List<List<NodeId>> place(ShardSet set) {
        for (int i = 0; i < set.count(); i++) {
            List<NodeId> nodes = chooseNodes(set.replicas());
            chooseLeader(nodes);
            shards.add(nodes);
        }
        IntStream.range(earlierShards, shards.size()).forEach(this::chooseSuccessor);
        return newShards();
    }

    private List<List<NodeId>> newShards() {
        return shards.subList(earlierShards, shards.size());
    }

    /** Among equals it takes nodes that share few shards, so that many nodes share the work of one that fails. */
    private List<NodeId> chooseNodes(int replicas) {
        Map<NodeId, Long> load = new HashMap<>();
        zones.keySet().forEach(node -> load.put(node, count(shard -> shard.contains(node))));
        Map<String, Double> loadOfZone =
                zones.keySet().stream().collect(Collectors.groupingBy(zones::get, Collectors.averagingLong(load::get)));
        List<NodeId> chosen = new ArrayList<>();
        List<NodeId> free = new ArrayList<>(zones.keySet());
        Comparator<NodeId> order = Comparator.<NodeId>comparingLong(load::get)
                .thenComparingDouble(node -> loadOfZone.get(zones.get(node)))
                .thenComparingLong(
                        node -> count(shard -> shard.contains(node) && !Collections.disjoint(shard, chosen)));
        while (chosen.size() < replicas) {
            NodeId best = Collections.min(free, order);
            chosen.add(best);
            free.removeIf(node -> zones.get(node).equals(zones.get(best)));
        }
        return chosen;
    }

    /**
     * Gives one more leadership to the node that has the fewest. If that node has no replica of this shard, a chain of
     * nodes leads to it, in which each takes one shard and passes another on. A breadth-first search finds the chain.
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
                .map(other -> other.get(1))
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
