package io.balsa.show.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Advice;
import io.balsa.model.ShardSet;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Neither the number nor the length of the findings grows with the shards. */
final class ShardFindingsTest {
    @Test
    void theShardsOfAnOutageAreCountedAndStillAllInTheFields() {
        List<Finding> findings = merged(48, shard -> Finding.of(Kind.NO_QUORUM, "cluster", "too few", "start them"));

        assertThat(findings).singleElement().satisfies(one -> {
            assertThat(one.where()).isEqualTo("48 shards of lots");
            assertThat(one.next()).isEqualTo("start them");
            assertThat(one.fields().shards()).hasSize(48);
        });
    }

    @Test
    void aFewShardsKeepTheirOwnCommands() {
        assertThat(merged(3, ShardFindingsTest::poisoned))
                .extracting(Finding::where)
                .containsExactly("n1 in lots-0", "n1 in lots-1", "n1 in lots-2");
    }

    @Test
    void manyShardsShowTheCommandOfTheFirstAndHowToGetTheOthers() {
        assertThat(merged(48, ShardFindingsTest::poisoned)).singleElement().satisfies(one -> {
            assertThat(one.where()).isEqualTo("n1 in 48 shards of lots");
            assertThat(one.next())
                    .startsWith("client.sh --group lots-0 log skip 100;")
                    .endsWith("client.sh --group SHARD diagnose");
        });
    }

    private static Finding poisoned(String shard) {
        String index = "10" + shard.substring("lots-".length());
        return Finding.of(Kind.POISON_COMMAND, "n1", "it fails", Advice.command(shard, "log skip " + index));
    }

    private static List<Finding> merged(int count, Function<String, Finding> ofShard) {
        Map<String, List<Finding>> all = new LinkedHashMap<>();
        new ShardSet("lots", count, 3).groups().forEach(shard -> all.put(shard, List.of(ofShard.apply(shard))));
        return ShardFindings.merged(all, List.of()).toList();
    }
}
