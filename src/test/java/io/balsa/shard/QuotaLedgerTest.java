package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QuotaLedgerTest {
    private static final long LIMIT = 1_000_000;

    private final QuotaLedger ledger = new QuotaLedger(LIMIT);

    @BeforeEach
    void expectTwoGroups() {
        ledger.expect(Map.of("main", 0L, "a-0", 0L), Set.of());
    }

    @Test
    void roomPassesOnOnlyWhenTheLogOfItsHolderHasGivenItUp() {
        long lower = ledger.offer("main", 800_000, 0, LIMIT).offered();
        assertThat(ledger.offer("a-0", 0, 50_000, 0).offered()).isOne();

        ledger.offer("main", 800_000, 0, lower);

        assertThat(ledger.offer("a-0", 0, 50_000, 1).offered()).isBetween(100_000L, LIMIT - lower);
    }

    @Test
    void aWithdrawnOfferStaysReservedWhileALeaderMayActOnIt() {
        long high = ledger.offer("main", 0, LIMIT, 1).offered();
        ledger.offer("main", 0, 0, 1);
        assertThat(ledger.offer("a-0", 0, LIMIT, 1).offered()).isEqualTo(LIMIT - high);

        IntStream.range(0, 3).forEach(round -> ledger.offer("main", 0, 0, 1));

        assertThat(ledger.offer("a-0", 0, LIMIT, 1).offered()).isGreaterThan(LIMIT / 2);
    }

    @Test
    void aShardThatIsYetToComeHasItsRoomReserved() {
        ledger.expect(Map.of("main", 0L, "a-0", 900_000L), Set.of());

        assertThat(ledger.offer("main", 0, LIMIT, 1).offered()).isLessThanOrEqualTo(100_000);
    }

    @Test
    void groupsThatGrowTogetherGetAboutTheSameWhicheverAsksFirst() {
        IntStream.range(0, 9)
                .forEach(round -> List.of("main", "a-0").forEach(group -> ledger.offer(group, 0, LIMIT, 1)));

        assertThat(ledger.offer("a-0", 0, LIMIT, 1).offered()).isGreaterThan(LIMIT * 4 / 10);
    }

    @Test
    void noLimitRisesWhileAStoredShardOfUnknownSizeWaitsForItsStart() {
        ledger.found("a-0");
        assertThat(ledger.offer("main", 0, LIMIT, 100).offered()).isEqualTo(100);
        assertThat(ledger.isOutdated("main")).isFalse();

        ledger.started("a-0");

        assertThat(ledger.isOutdated("main")).isTrue();
    }
}
