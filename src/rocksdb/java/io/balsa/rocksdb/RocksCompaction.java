package io.balsa.rocksdb;

import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Rewrites the tables that may have removed or replaced pairs from the writes up to a sequence number. RocksDB sets the
 * sequence numbers in a table to zero when it has nothing older, so such a table is left as it is.
 */
final class RocksCompaction implements Engine.Compaction {

    /** The shards of a process take turns, so that their compactions share neither the disk's time nor its room. */
    private static final Semaphore TURN = new Semaphore(1);

    private final RocksEngine engine;
    private final long sequence;

    /** The files that were no live tables after the compaction. RocksDB deletes them when no read uses them. */
    private Optional<Set<String>> replaced = Optional.empty();

    RocksCompaction(RocksEngine engine, long sequence) {
        this.engine = engine;
        this.sequence = sequence;
    }

    @Override
    public boolean attempt() throws StorageFullException {
        if (replaced.isEmpty() && !engine.hasViewBefore(sequence) && TURN.tryAcquire()) {
            try {
                engine.compact(this::rewrite);
                replaced = Optional.of(engine.read(this::deadFiles));
            } finally {
                TURN.release();
            }
        }
        return replaced.isPresent() && engine.read(this::deadFiles).stream().noneMatch(replaced.get()::contains);
    }

    private Set<String> deadFiles() throws IOException {
        Set<String> files = new HashSet<>(engine.tableFiles());
        files.removeAll(engine.tables());
        return files;
    }

    /** A table may reach the last level without being rewritten, so a second pass goes over that level. */
    private void rewrite(RocksDB database, CompactRangeOptions options) throws RocksDBException {
        options.setExclusiveManualCompaction(false).setAllowWriteStall(true);
        options.setBottommostLevelCompaction(BottommostLevelCompaction.kSkip);
        database.compactRange(database.getDefaultColumnFamily(), null, null, options);
        List<LiveFileMetaData> suspects = database.getLiveFilesMetaData().stream()
                .filter(table -> table.largestSeqno() > 0 && table.smallestSeqno() <= sequence)
                .toList();
        if (!suspects.isEmpty()) {
            database.compactRange(
                    database.getDefaultColumnFamily(),
                    suspects.stream()
                            .map(LiveFileMetaData::smallestKey)
                            .min(Arrays::compareUnsigned)
                            .orElseThrow(),
                    suspects.stream()
                            .map(LiveFileMetaData::largestKey)
                            .max(Arrays::compareUnsigned)
                            .orElseThrow(),
                    options.setBottommostLevelCompaction(BottommostLevelCompaction.kForce));
        }
    }
}
