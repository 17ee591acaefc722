package io.balsa.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Allotment.Resource;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.shard.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the list of shards says about whole sets and nodes. */
final class SetSummariesTest {
    private static final NodeId ONE = NodeId.of("n1");
    private static final NodeId TWO = NodeId.of("n2");
    private static final ShardSet SET = new ShardSet("lots", 3, 3);

    private long seconds;
    private final SetSummaries summaries =
            new SetSummaries(() -> Duration.ofSeconds(seconds).toNanos());

    @Test
    void aSetHasItsLeadersSizeAndVersions() {
        assertThat(summaries.of(map(report(0, 9, false), report(1, 9, false))))
                .containsExactly(new SetSummaries.Summary(
                        "lots", 3, 1, Map.of("n1", 1L, "n2", 1L), 2000, List.of(1, 2), Optional.empty()));
    }

    @Test
    void aReplayedLogAndAShardThatReportsForTheFirstTimeAreNotWrites() {
        assertThat(rateAt(0, report(0, 100, false), report(1, 1, true))).isEmpty();
        assertThat(rateAt(2, report(0, 300, false), report(1, 9000, false), report(2, 9000, false)))
                .contains(100.0);
        assertThat(rateAt(4, report(0, 300, false), report(1, 9020, false))).contains(50.0 + 10.0);
        assertThat(rateAt(12, report(0, 300, false))).contains(0.0);
        assertThat(rateAt(60, report(0, 900, false))).isEmpty();
    }

    @Test
    void theFullestNodeHasUsedTheLargestPartOfItsQuotaWithAllItsGroups() {
        ShardMap map = map(report(0, 9, false), report(1, 9, false));

        assertThat(FullestNodes.of(map, resource -> resource == Resource.HEAP ? 24 : 0))
                .isEqualTo(
                        new FullestNodes(Optional.of(new FullestNodes.Use("n2", 1024, 4096, true)), Optional.empty()));
    }

    private Optional<Double> rateAt(long time, ShardReport... reports) {
        seconds = time;
        return summaries.of(map(reports)).get(0).writesPerSecond();
    }

    private static ShardMap map(ShardReport... reports) {
        ShardLayout layout =
                ShardLayout.founding(SET, List.of(List.of(ONE), List.of(TWO), List.of(TWO)), new TreeMap<>());
        return new ShardMap(
                Sharding.ofMain(List.of(layout), List.of()),
                true,
                Map.of(),
                1,
                Stream.of(reports).collect(Collectors.toMap(ShardReport::group, report -> report)),
                Map.of(ONE, declared(8192), TWO, declared(4096)),
                Set.of(ONE, TWO));
    }

    private static Hello.DeclaredShards declared(long quota) {
        return new Hello.DeclaredShards(
                List.of(SET), "", List.of(), quota, 0, List.of(), Optional.empty(), Optional.empty());
    }

    private static ShardReport report(int shard, long applied, boolean replaying) {
        List<NodeId> nodes = List.of(shard == 0 ? ONE : TWO);
        return new ShardReport(
                SET.group(shard),
                nodes.get(0),
                1,
                Optional.empty(),
                new ShardOrder(1, nodes),
                true,
                true,
                nodes,
                List.of(),
                applied,
                1000,
                1000,
                0,
                List.of(),
                replaying ? Optional.of(true) : Optional.empty(),
                Optional.empty(),
                Optional.of(shard + 1));
    }
}
