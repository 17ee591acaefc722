package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.quota.StoreUsage;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QuotasTest {
    private static final Usage FITS = new Usage(10, 100, 0, List.of(), new StoreUsage(500, 0, 90));
    private static final Usage TOO_LARGE = new Usage(10, 100, 0, List.of(), new StoreUsage(500, 0, 91));

    @Test
    void theLimitIsTheSmallestAndOnlyShrinksWhileAMemberIsUnknown() {
        List<DiskQuota> members = List.of(disk(900), disk(0), disk(700));

        assertThat(Quotas.agreedOnDisk(members, true, disk(500), FITS)).isEqualTo(disk(700));
        assertThat(Quotas.agreedOnDisk(members, false, disk(500), FITS)).isEqualTo(disk(500));
        assertThat(Quotas.agreedOnDisk(members, false, disk(800), FITS)).isEqualTo(disk(700));
    }

    @Test
    void keysCountOnDiskOnlyWhenAllMembersAreKnownToHaveThemThere() {
        assertThat(keyValues(List.of(disk(9), disk(9)), true, DiskQuota.NONE, FITS))
                .isTrue();
        assertThat(keyValues(List.of(disk(9), disk(9)), false, DiskQuota.NONE, FITS))
                .isFalse();
        assertThat(keyValues(List.of(disk(9), DiskQuota.NONE), true, DiskQuota.NONE, TOO_LARGE))
                .isFalse();
    }

    @Test
    void keysCountOnTheHeapAgainOnlyIfTheyFit() {
        assertThat(keyValues(List.of(disk(9), DiskQuota.NONE), true, disk(9), FITS))
                .isFalse();
        assertThat(keyValues(List.of(disk(9), DiskQuota.NONE), true, disk(9), TOO_LARGE))
                .isTrue();
    }

    @Test
    void keysCountOnTheHeapWhenNoMemberHasThemOnDisk() {
        assertThat(keyValues(List.of(DiskQuota.NONE), true, disk(9), TOO_LARGE)).isFalse();
        assertThat(keyValues(List.of(DiskQuota.NONE), false, disk(9), TOO_LARGE))
                .isTrue();
    }

    @Test
    void keysCountOnTheHeapWhenMostMembersHaveThemThere() {
        assertThat(keyValues(List.of(disk(9), DiskQuota.NONE, DiskQuota.NONE), true, disk(9), TOO_LARGE))
                .isFalse();
    }

    @Test
    void theLogKeepsTheQuotaBesideAllOtherDecisions() {
        Configuration members = Configuration.of(Map.of(NodeId.of("n"), "a")).atFormatLevel(Levels.FOURTH);
        for (Decisions others :
                List.of(Decisions.NONE, Decisions.NONE.withQuota(7).playing("m", 2))) {
            for (DiskQuota quota : List.of(DiskQuota.NONE, disk(0), new DiskQuota(Long.MAX_VALUE, false))) {
                Payload change = new Payload.Reconfigure(members.with(others.withDiskQuota(quota)));
                byte[] bytes =
                        Entries.of(new LogEntry(new EntryId(1, 1), 0, change)).toByteArray();

                assertThat(Entries.decode(bytes).entry(1).payload()).isEqualTo(change);
            }
        }
    }

    @Test
    void otherDecisionsKeepTheQuota() {
        Decisions decisions = Decisions.NONE.withDiskQuota(disk(9));

        assertThat(decisions
                        .withQuota(1)
                        .playing("m", 2)
                        .afterRestore()
                        .inGeneration(3)
                        .diskQuota())
                .isEqualTo(disk(9));
    }

    private static boolean keyValues(List<DiskQuota> members, boolean allKnown, DiskQuota now, Usage usage) {
        return Quotas.agreedOnDisk(members, allKnown, now, usage).keyValues();
    }

    private static DiskQuota disk(long bytes) {
        return new DiskQuota(bytes, true);
    }
}
