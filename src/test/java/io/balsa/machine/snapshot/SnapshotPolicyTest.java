package io.balsa.machine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.storage.SnapshotStoreTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests when a snapshot is due (thesis §5.1.2). The limits here are 1000 bytes, or three times the size of the last
 * snapshot if that is more, and in any case 9000 bytes or 100 entries.
 */
final class SnapshotPolicyTest {
    private static final int EMPTY = entry(1, 0).bytes();

    private final SnapshotPolicy policy = new SnapshotPolicy(
            new Settings.Snapshots(1000, 3, 9000, 100, 0, 0, 2, 1000, 1, Duration.ofSeconds(1), Long.MAX_VALUE));

    private long last;

    @Test
    void aSmallStateIsWrittenAfterTheLeast() {
        apply(999);
        assertThat(policy.isDue()).isFalse();

        apply(1);
        assertThat(policy.isDue()).isTrue();
    }

    @Test
    void aLargerOneIsWrittenAfterSeveralTimesItsSize() {
        policy.saved(1000);

        apply(2999);
        assertThat(policy.isDue()).isFalse();

        apply(1);
        assertThat(policy.isDue()).isTrue();
    }

    /** A snapshot that was installed, or found at the start, counts like one that was taken. */
    @Test
    void theStateOfASnapshotIsAsLargeAsThat() {
        policy.begin(SnapshotStoreTest.snapshot(1, 1), 1000);

        apply(2999);
        assertThat(policy.isDue()).isFalse();

        apply(1);
        assertThat(policy.isDue()).isTrue();
    }

    @Test
    void oneThatHasComeToNothingIsStillDue() {
        apply(1000);
        policy.cover(new EntryId(1, 1));
        assertThat(policy.isDue()).isFalse();

        policy.failed();
        assertThat(policy.isDue()).isTrue();
    }

    @Test
    void noStateIsSoLargeThatARestartWouldApplyMoreThanTheMost() {
        policy.saved(Long.MAX_VALUE / 1000);

        apply(8999);
        assertThat(policy.isDue()).isFalse();

        apply(1);
        assertThat(policy.isDue()).isTrue();
    }

    @Test
    void manySmallEntriesAreEnough() {
        policy.saved(3000);
        for (int entry = 1; entry < 100; entry++) {
            apply(EMPTY);
        }
        assertThat(policy.isDue()).isFalse();

        apply(EMPTY);
        assertThat(policy.isDue()).isTrue();
    }

    /** Applies one entry of this size, or of the smallest possible size. */
    private void apply(int bytes) {
        policy.add(entry(++last, Math.max(0, bytes - EMPTY)));
    }

    private static Entries entry(long index, int payload) {
        return Entries.of(new LogEntry(new EntryId(index, 1), 0, new Payload.Command(0, 0, 0, new byte[payload])));
    }
}
