package io.balsa.rocksdb;

import io.balsa.storage.StorageFullException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** One wait for RocksDB, which stops writes until its compactions have caught up, and for ever if those lack room. */
final class CompactionWait {
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** A compaction that has written nothing for so long, although it had its turn, needs more than the reserve. */
    private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(10);

    private final File folder;
    private final LongSupplier nanos;
    private long since;
    private long tableBytes = -1;
    private long failures;

    CompactionWait(Path folder, LongSupplier nanos) {
        this.folder = folder.toFile();
        this.nanos = nanos;
    }

    /** @param reserve the free bytes that compactions need */
    void pause(long reserve, BackgroundJobs jobs) throws StorageFullException {
        if (folder.getUsableSpace() < reserve || standsStill(jobs)) {
            throw new StorageFullException("no room for a compaction");
        }
        LockSupport.parkNanos(PAUSE.toNanos());
    }

    private boolean standsStill(BackgroundJobs jobs) {
        if (tableBytes >= 0 && nanos.getAsLong() - since < LONGEST_STANDSTILL.toNanos()) {
            return false;
        }
        long before = tableBytes;
        boolean waitsItsTurn = jobs.areBusy() && jobs.failures() == failures;
        since = nanos.getAsLong();
        failures = jobs.failures();
        tableBytes = Optional.ofNullable(folder.listFiles()).stream()
                .flatMap(Stream::of)
                .filter(file -> file.getName().endsWith(RocksEngine.TABLE))
                .mapToLong(File::length)
                .sum();
        return tableBytes == before && !waitsItsTurn;
    }
}
