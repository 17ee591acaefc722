package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.released.Levels;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardLayoutTest {
    /** The published check value of CRC32C for these nine digits is 0xE3069283, or 3,808,858,755. */
    @Test
    void aKeyBelongsToItsUnsignedChecksumModuloTheCount() {
        assertThat(new ShardSet("accounts", 100, 3).shardOf("123456789")).isEqualTo(55);
    }

    @ParameterizedTest
    @CsvSource({"../up,1,3,cannot be called", "Big,1,3,lower case", "a,0,3,1 to 256", "a,257,3,1 to 256", "a,1,4,3 or 5"
    })
    void aSetOutOfRangeIsRefused(String name, int count, int replicas, String advice) {
        assertThatThrownBy(() -> new ShardSet(name, count, replicas)).hasMessageContaining(advice);
    }

    @Test
    void layoutsSurviveTheirEntry() {
        Decisions decisions = Decisions.NONE
                .with(new Sharding(
                        List.of(layout("accounts", 99), layout("orders", 1)),
                        List.of(NodeId.of("drained")),
                        Optional.of(new ShardOrder(7, List.of(NodeId.of("n1")))),
                        List.of(new RemovedSet(new ShardSet("old", 4, 5), true))))
                .allotting(Optional.of(new Allotment(1, Long.MAX_VALUE)));
        Payload change = new Payload.Reconfigure(
                Configuration.NONE.atFormatLevel(Levels.SIXTH).with(decisions));

        byte[] bytes = Entries.of(new LogEntry(new EntryId(1, 1), 0, change)).toByteArray();

        assertThat(Entries.decode(bytes).entry(1).payload()).isEqualTo(change);
    }

    @Test
    void theKeysOfAShardSurviveTheirEntry() {
        Sharding owning = Sharding.NONE.owning(Optional.of(new OwnKeys(new ShardSet("accounts", 256, 3), 255)));
        Payload change = new Payload.Reconfigure(
                Configuration.NONE.atFormatLevel(Levels.SEVENTH).with(Decisions.NONE.with(owning)));

        byte[] bytes = Entries.of(new LogEntry(new EntryId(1, 1), 0, change)).toByteArray();

        assertThat(Entries.decode(bytes).entry(1).payload()).isEqualTo(change);
    }

    /** A restore hashes this text, and nodes whose hashes differ refuse each other. */
    @Test
    void shardsWithoutKeysHaveTheTextOfTheLastRelease() {
        assertThat(Sharding.ofMain(List.of(), List.of(NodeId.of("n1"))))
                .hasToString("Sharding[layouts=[], drained=[n1], order=Optional.empty, removed=[]]");
    }

    @Test
    void everyOtherDecisionKeepsTheLayouts() {
        ShardLayout layout = layout("accounts", 2);

        Decisions later = Decisions.NONE
                .with(Sharding.NONE.placing(layout))
                .withQuota(1)
                .withDiskQuota(DiskQuota.NONE)
                .playing("bank", 2)
                .afterRestore()
                .inGeneration(3)
                .skipping(4);

        assertThat(later.sharding().layout("accounts")).contains(layout);
    }

    private static ShardLayout layout(String name, int count) {
        SortedMap<NodeId, Long> founders = new TreeMap<>();
        IntStream.range(0, 5).forEach(n -> founders.put(NodeId.of("n".repeat(63) + n), (long) -n));
        List<NodeId> nodes =
                founders.keySet().stream().sorted(Comparator.reverseOrder()).toList();
        ShardOrder order = new ShardOrder(3, nodes);
        ShardLayout.Shard shard =
                new ShardLayout.Shard(order, order.followedBy(List.copyOf(founders.keySet())), count > 1, nodes);
        return new ShardLayout(new ShardSet(name, count, 5), Collections.nCopies(count, shard), founders);
    }
}
