package io.balsa.rocksdb;

import io.balsa.rocksdb.KeySpans.Span;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/** Rewrites the tables that have old pairs of some keys, and as few others as possible. */
final class TableRewrite {
    private final RocksDB database;
    private final Options options;
    private final CompactRangeOptions compacting;

    TableRewrite(RocksDB database, Options options, CompactRangeOptions compacting) {
        this.database = database;
        this.options = options;
        this.compacting = compacting.setExclusiveManualCompaction(false).setAllowWriteStall(true);
    }

    /** Returns the keys of each table of the last level, which has most of the state, in their order. */
    static List<Span> lastLevel(RocksDB database) {
        return tablesOfLastLevel(database).stream().map(Span::of).toList();
    }

    private static List<LiveFileMetaData> tablesOfLastLevel(RocksDB database) {
        int last = database.numberLevels() - 1;
        return database.getLiveFilesMetaData().stream()
                .filter(table -> table.level() == last)
                .sorted(Comparator.comparing(LiveFileMetaData::smallestKey, Arrays::compareUnsigned))
                .toList();
    }

    /**
     * Removes what the writes up to a sequence number have replaced among these keys. No view may be older than that.
     *
     * <p>RocksDB moves whole tables from level to level, and a small new table often spans all old ones. With the
     * lowest limit for a compaction, it cuts its output wherever a table of the level below ends. So only the pieces
     * with these keys sink further, and meet only the tables that have them.
     */
    void run(Span keys, long sequence) throws RocksDBException {
        limitCompactions(1);
        try {
            compact(keys, BottommostLevelCompaction.kSkip);
            for (Span unclean : withOldPairs(keys, sequence)) {
                compact(unclean, BottommostLevelCompaction.kForce);
            }
        } finally {
            limitCompactions(options.maxCompactionBytes());
        }
    }

    private void limitCompactions(long bytes) throws RocksDBException {
        database.setOptions(MutableColumnFamilyOptions.builder()
                .setMaxCompactionBytes(bytes)
                .build());
    }

    private void compact(Span keys, BottommostLevelCompaction lastLevel) throws RocksDBException {
        compacting.setBottommostLevelCompaction(lastLevel);
        database.compactRange(database.getDefaultColumnFamily(), keys.first(), keys.last(), compacting);
    }

    /** A table may have reached the last level without being rewritten, or while an older view was open. */
    private List<Span> withOldPairs(Span keys, long sequence) throws RocksDBException {
        database.disableFileDeletions();
        try {
            return withOldPairs(tablesOfLastLevel(database), keys, sequence);
        } finally {
            database.enableFileDeletions();
        }
    }

    private List<Span> withOldPairs(List<LiveFileMetaData> tables, Span keys, long sequence) throws RocksDBException {
        KeySpans found = new KeySpans();
        for (LiveFileMetaData table : tables) {
            boolean isSuspect = table.largestSeqno() > 0 && table.smallestSeqno() <= sequence;
            if (isSuspect && keys.overlaps(Span.of(table)) && hasHiddenEntries(table)) {
                found.add(Span.of(table));
            }
        }
        found.join(tables.stream().map(Span::of).toList());
        return found.all();
    }

    /** Returns whether a table has the mark of a removal, or two values of a key. An iterator shows neither. */
    private boolean hasHiddenEntries(LiveFileMetaData table) throws RocksDBException {
        if (compacting.canceled()) {
            throw new CancellationException("the engine is closed");
        }
        try (SstFileReader reader = new SstFileReader(options);
                ReadOptions uncached = new ReadOptions().setFillCache(false)) {
            reader.open(Path.of(table.path(), table.fileName()).toString());
            return countKeys(reader, uncached) != reader.getTableProperties().getNumEntries();
        }
    }

    private static long countKeys(SstFileReader reader, ReadOptions reading) throws RocksDBException {
        try (SstFileReaderIterator cursor = reader.newIterator(reading)) {
            long keys = 0;
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                keys++;
            }
            cursor.status();
            return keys;
        }
    }
}
