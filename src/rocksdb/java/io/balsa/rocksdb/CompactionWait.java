package io.balsa.rocksdb;

import io.balsa.storage.StorageFullException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One wait for RocksDB, which stops writes until its compactions have caught up, and for ever if those lack room. */
final class CompactionWait {
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** A compaction that has written nothing for so long is waiting for more room than the reserve. */
    private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(10);

    private final File folder;
    private long since = System.nanoTime();
    private long tableBytes = -1;

    CompactionWait(Path folder) {
        this.folder = folder.toFile();
    }

    /** @param reserve the free bytes that compactions need */
    void pause(long reserve) throws StorageFullException {
        if (folder.getUsableSpace() < reserve || standsStill()) {
            throw new StorageFullException("no room for a compaction");
        }
        LockSupport.parkNanos(PAUSE.toNanos());
    }

    private boolean standsStill() {
        if (tableBytes >= 0 && System.nanoTime() - since < LONGEST_STANDSTILL.toNanos()) {
            return false;
        }
        long before = tableBytes;
        since = System.nanoTime();
        tableBytes = Optional.ofNullable(folder.listFiles()).stream()
                .flatMap(Stream::of)
                .filter(file -> file.getName().endsWith(RocksEngine.TABLE))
                .mapToLong(File::length)
                .sum();
        return tableBytes == before;
    }
}
