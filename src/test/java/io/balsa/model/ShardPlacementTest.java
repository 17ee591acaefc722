package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardPlacementTest {
    private static NavigableMap<NodeId, String> nodes(int count, IntFunction<String> zone) {
        NavigableMap<NodeId, String> nodes = new TreeMap<>();
        IntStream.range(0, count).forEach(n -> nodes.put(NodeId.of("n" + n), zone.apply(n)));
        return nodes;
    }

    private static List<List<NodeId>> place(NavigableMap<NodeId, String> nodes, int count, int replicas) {
        return new ShardPlacement(nodes, List.of()).place(new ShardSet("accounts", count, replicas));
    }

    /** Returns how much more often the most chosen node is chosen than the least chosen one. */
    private static int spread(Set<NodeId> nodes, Stream<NodeId> chosen) {
        List<NodeId> all = chosen.toList();
        List<Integer> counts =
                nodes.stream().map(node -> Collections.frequency(all, node)).toList();
        return Collections.max(counts) - Collections.min(counts);
    }

    @ParameterizedTest
    @CsvSource({"3,3,3", "4,4,3", "5,5,5", "6,6,3", "7,7,5", "9,9,3", "6,3,3", "9,3,3", "8,4,3", "10,5,3", "12,6,5"})
    void replicasAndLeadersAreEvenAndNoSurvivorInheritsAll(int size, int zones, int replicas) {
        NavigableMap<NodeId, String> nodes = nodes(size, n -> zones == size ? "" : "zone-" + n * zones / size);
        for (int count : List.of(1, 2, 3, 5, 7, 9, 12, 18, 31, 100)) {
            List<List<NodeId>> shards = place(nodes, count, replicas);

            assertThat(shards)
                    .hasSize(count)
                    .allMatch(shard -> Set.copyOf(shard).size() == replicas);
            assertThat(spread(nodes.keySet(), shards.stream().flatMap(List::stream)))
                    .as("%s", shards)
                    .isLessThan(2);
            assertThat(spread(nodes.keySet(), shards.stream().map(shard -> shard.get(0))))
                    .as("%s", shards)
                    .isLessThan(2);
            shards.stream()
                    .collect(Collectors.groupingBy(shard -> shard.get(0)))
                    .values()
                    .forEach(led -> assertThat(
                                    spread(nodes.keySet(), led.stream().map(shard -> shard.get(1))))
                            .as("%s", led)
                            .isLessThanOrEqualTo((led.size() + 1) / 2));
        }
    }

    @Test
    void noTwoReplicasShareAZoneEvenIfThatIsUneven() {
        NavigableMap<NodeId, String> nodes = nodes(7, n -> "zone-" + Math.min(n, 2));

        assertThat(place(nodes, 10, 3))
                .allSatisfy(shard -> assertThat(shard.stream().map(nodes::get))
                        .containsExactlyInAnyOrder("zone-0", "zone-1", "zone-2"));
    }

    @Test
    void aSecondSetGoesToTheNodesThatTheFirstHasLeftFree() {
        NavigableMap<NodeId, String> nodes = nodes(6, n -> "");
        ShardLayout first = layout(place(nodes, 1, 3));

        List<List<NodeId>> second = new ShardPlacement(nodes, List.of(first)).place(new ShardSet("orders", 1, 3));

        assertThat(second.get(0)).doesNotContainAnyElementsOf(first.replicas().get(0));
    }

    @Test
    void tooFewNodesOrZonesAreNamedWithTheNextStep() {
        ShardSet set = new ShardSet("accounts", 4, 3);

        assertThat(ShardPlacement.obstacle(set, nodes(2, n -> ""), 3).orElseThrow())
                .contains("[n0, n1]. Add nodes");
        assertThat(ShardPlacement.obstacle(set, nodes(4, n -> "z" + n % 2), 3).orElseThrow())
                .contains("[z0, z1]. Add zones");
        assertThat(ShardPlacement.obstacle(set, nodes(4, n -> n == 3 ? "" : "z" + n), 3)
                        .orElseThrow())
                .contains("[n3] name no zone");
        assertThat(ShardPlacement.obstacle(set, nodes(3, n -> ""), 3)).isEmpty();
    }

    private static ShardLayout layout(List<List<NodeId>> shards) {
        return ShardLayout.founding(new ShardSet("accounts", shards.size(), 3), shards, new TreeMap<>());
    }

    private static List<List<NodeId>> rearrange(
            List<List<NodeId>> shards, NavigableMap<NodeId, String> nodes, boolean balance) {
        return new ShardPlacement(nodes, List.of()).rearrange(layout(shards), balance);
    }

    private static long moves(List<List<NodeId>> before, List<List<NodeId>> after) {
        return IntStream.range(0, before.size())
                .mapToLong(shard -> after.get(shard).stream()
                        .filter(node -> !before.get(shard).contains(node))
                        .count())
                .sum();
    }

    @ParameterizedTest
    @CsvSource({"3,4,12,false", "3,6,12,false", "3,6,12,true", "3,9,18,true", "5,6,7,false", "6,10,100,false"})
    void balancingEvensOutWithTheFewestMovesAndThenRests(int from, int to, int count, boolean zones) {
        IntFunction<String> zone = n -> zones ? "z" + n % 3 : "";
        NavigableMap<NodeId, String> nodes = nodes(to, zone);
        List<List<NodeId>> before = place(nodes(from, zone), count, 3);

        List<List<NodeId>> after = rearrange(before, nodes, true);

        assertThat(spread(nodes.keySet(), after.stream().flatMap(List::stream))).isLessThan(2);
        assertThat(spread(nodes.keySet(), after.stream().map(shard -> shard.get(0))))
                .isLessThan(2);
        assertThat(after)
                .allMatch(shard -> shard.stream().map(nodes::get).distinct().count() == (zones ? 3 : 1));
        assertThat(moves(before, after)).isEqualTo((to - from) * (count * 3L / to));
        assertThat(rearrange(after, nodes, true)).isEqualTo(after);
    }

    @Test
    void drainingMovesOnlyTheReplicasOfThatNode() {
        List<List<NodeId>> before = place(nodes(4, n -> ""), 12, 3);
        NavigableMap<NodeId, String> rest = nodes(9, n -> "");
        NodeId drained = rest.pollFirstEntry().getKey();

        List<List<NodeId>> after = rearrange(before, rest, false);

        assertThat(after).noneMatch(shard -> shard.contains(drained));
        assertThat(moves(before, after)).isEqualTo(9);
    }

    @Test
    void zonesThatAreNamedLaterSeparateTheReplicas() {
        NavigableMap<NodeId, String> nodes = nodes(6, n -> "z" + n / 2);

        assertThat(rearrange(place(nodes(6, n -> ""), 12, 3), nodes, true))
                .allSatisfy(shard ->
                        assertThat(shard.stream().map(nodes::get)).containsExactlyInAnyOrder("z0", "z1", "z2"));
    }

    @Test
    void aDrainThatHasNotBegunIsTakenBackWithoutAMove() {
        NavigableMap<NodeId, String> nodes = nodes(6, n -> "");
        ShardLayout settled = layout(place(nodes, 12, 3));
        List<List<NodeId>> drained = rearrange(settled.replicas(), nodes(5, n -> ""), false);
        ShardLayout planned = settled.with(shard -> settled.shards().get(shard).sentTo(drained.get(shard)));

        assertThat(new ShardPlacement(nodes, List.of()).rearrange(planned, true))
                .isEqualTo(settled.replicas());
    }
}
