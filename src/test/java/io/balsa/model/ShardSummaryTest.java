package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSummary.Problem;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ShardSummaryTest {
    private static final List<String> LOTS = new ShardSet("lots", 48, 3).groups();

    @Test
    void shardsAreNamedWhileTheyFitAndThenCounted() {
        List<String> ofTwoSets =
                Stream.concat(LOTS.stream(), Stream.of("user-names-0")).toList();
        List<String> ofManySets =
                IntStream.range(0, 20).mapToObj(set -> "set" + set + "-0").toList();

        assertThat(ShardSummary.names(LOTS.subList(0, 3))).isEqualTo("lots-0,lots-1,lots-2");
        assertThat(ShardSummary.names(LOTS)).isEqualTo("48 shards of lots");
        assertThat(ShardSummary.names(ofTwoSets)).isEqualTo("49 shards of lots,user-names");
        assertThat(ShardSummary.names(ofManySets)).isEqualTo("20 shards of 20 sets");
    }

    @Test
    void aProblemOfManyShardsIsToldOnceAndHidesNoOther() {
        Stream<Problem> rare = Stream.of(Problem.of("lots-7", "waits for n2"), Problem.of("lots-8", "waits for n2"));

        assertThat(ShardSummary.of(Stream.concat(LOTS.stream().map(shard -> Problem.of(shard, "waits for n3")), rare)))
                .containsExactly(
                        "lots-0 waits for n3 (this applies to 48 shards of lots)",
                        "lots-7 waits for n2",
                        "lots-8 waits for n2");
    }
}
