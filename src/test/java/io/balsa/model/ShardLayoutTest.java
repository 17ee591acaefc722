package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
    @CsvSource({"../up,1,3,cannot be called", "Big,1,3,lower case", "a,0,3,1 to 100", "a,101,3,1 to 100", "a,1,4,3 or 5"
    })
    void aSetOutOfRangeIsRefused(String name, int count, int replicas, String advice) {
        assertThatThrownBy(() -> new ShardSet(name, count, replicas)).hasMessageContaining(advice);
    }

    @Test
    void layoutsSurviveTheirEntry() {
        Decisions decisions = Decisions.NONE.placing(layout("accounts", 99)).placing(layout("orders", 1));
        Payload change = new Payload.Reconfigure(
                Configuration.NONE.atFormatLevel(FormatLevel.FIFTH).with(decisions));

        byte[] bytes = Entries.of(new LogEntry(new EntryId(1, 1), 0, change)).toByteArray();

        assertThat(Entries.decode(bytes).entry(1).payload()).isEqualTo(change);
    }

    @Test
    void everyOtherDecisionKeepsTheLayouts() {
        ShardLayout layout = layout("accounts", 2);

        Decisions later = Decisions.NONE
                .placing(layout)
                .withQuota(1)
                .withDiskQuota(DiskQuota.NONE)
                .playing("bank", 2)
                .afterRestore()
                .inGeneration(3)
                .skipping(4);

        assertThat(later.layout("accounts")).contains(layout);
    }

    private static ShardLayout layout(String name, int count) {
        SortedMap<NodeId, ShardLayout.Founder> founders = new TreeMap<>();
        IntStream.range(0, 5)
                .forEach(n -> founders.put(NodeId.of("n".repeat(63) + n), new ShardLayout.Founder("host:" + n, -n)));
        List<NodeId> nodes =
                founders.keySet().stream().sorted(Comparator.reverseOrder()).toList();
        return new ShardLayout(new ShardSet(name, count, 5), Collections.nCopies(count, nodes), founders);
    }
}
