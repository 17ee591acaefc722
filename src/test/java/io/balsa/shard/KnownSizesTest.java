package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KnownSizesTest {
    private static final long LIMIT = 1000;
    private static final Map<String, Long> SIZES = Map.of("a", 100L, "b", 100L, "c", 200L);
    private static final Set<String> ALL = SIZES.keySet();

    private final KnownSizes known = KnownSizes.NONE.next(SIZES, ALL, 0);

    @Test
    void nothingIsWithheldUnlessAGroupOfTheNodeMayGrowUnseen() {
        assertThat(known.next(SIZES, ALL, 2).withheld(LIMIT, ALL)).isZero();
        assertThat(known.next(SIZES, Set.of("a"), 0).withheld(LIMIT, ALL)).isZero();
        assertThat(known.next(SIZES, Set.of("a", "b"), 2).withheld(LIMIT, Set.of("a", "b")))
                .isZero();
    }

    @Test
    void eachLeaderThatMayBeOutOfReachGetsAnEqualPart() {
        assertThat(known.next(SIZES, Set.of("a"), 1).withheld(LIMIT, ALL)).isEqualTo(300);
        assertThat(known.next(SIZES, Set.of("a"), 2).withheld(LIMIT, ALL)).isEqualTo(400);
        assertThat(known.next(SIZES, Set.of("a", "b"), 3).withheld(LIMIT, ALL)).isEqualTo(300);
    }

    @Test
    void thePartsAreOfTheRoomThatWasFreeWhenTheOldestSizeWasCurrent() {
        Map<String, Long> grown = Map.of("a", 400L, "b", 100L, "c", 200L);

        KnownSizes later = known.next(SIZES, Set.of("a", "b"), 1)
                .next(grown, Set.of("a", "b"), 1)
                .next(grown, Set.of("a"), 1);

        assertThat(later.withheld(LIMIT, ALL)).isEqualTo(300);
        assertThat(later.next(grown, ALL, 0).next(grown, Set.of("a"), 1).withheld(LIMIT, ALL))
                .isEqualTo(150);
    }

    @Test
    void growthWhileAllNodesAreInReachUsesUpNoPart() {
        Map<String, Long> grown = Map.of("a", 500L, "b", 100L, "c", 200L);
        Set<String> withLeader = Set.of("a", "b");

        KnownSizes later =
                known.next(SIZES, withLeader, 0).next(grown, withLeader, 0).next(grown, withLeader, 1);

        assertThat(later.withheld(LIMIT, ALL)).isEqualTo(100);
    }

    @Test
    void aNodeThatHasNeverKnownASizeAllowsAnEighthOfTheQuota() {
        KnownSizes started = KnownSizes.NONE
                .next(Map.of("a", 0L, "b", 0L, "c", 200L), Set.of(), 1)
                .next(SIZES, Set.of("a", "b"), 1);

        assertThat(started.withheld(LIMIT, ALL)).isEqualTo(600 - LIMIT / 8);
    }
}
