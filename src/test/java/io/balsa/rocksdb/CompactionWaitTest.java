package io.balsa.rocksdb;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.storage.StorageFullException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The database of these tests writes no table, and its disk has room for the reserve. */
final class CompactionWaitTest {
    private static final BackgroundJobs QUEUED = new BackgroundJobs(true, 2);

    private final AtomicLong nanos = new AtomicLong();
    private CompactionWait wait;

    @BeforeEach
    void begin(@TempDir Path folder) throws StorageFullException {
        wait = new CompactionWait(folder, nanos::get);
        wait.pause(0, QUEUED);
    }

    private void aMinuteLater(BackgroundJobs jobs) throws StorageFullException {
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        wait.pause(0, jobs);
    }

    @Test
    void aShardThatWaitsItsTurnHasNoFullDisk() {
        assertThatNoException().isThrownBy(() -> aMinuteLater(QUEUED));
    }

    @Test
    void aCompactionThatIsPutOffLacksRoomHoweverBusyOtherShardsAre() {
        assertThatExceptionOfType(StorageFullException.class)
                .isThrownBy(() -> aMinuteLater(new BackgroundJobs(true, 3)));
    }

    @Test
    void aStandstillWithIdleThreadsLacksRoom() {
        assertThatExceptionOfType(StorageFullException.class)
                .isThrownBy(() -> aMinuteLater(new BackgroundJobs(false, 2)));
    }
}
