package io.balsa.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;

/** The options of RocksDB for one amount of memory, with the native objects that they name. */
final class RocksOptions implements AutoCloseable {
    /** A newer library must write tables that members with an older one can read. 6 has a checksum in its footer. */
    private static final int TABLE_FORMAT = 6;

    private static final long MIB = 1 << 20;

    /** A scan passes this many removed keys in some milliseconds. Fewer are not worth a compaction. */
    private static final int MANY_REMOVALS = 32_768;

    private final RocksMemory memory;
    private final BloomFilter filter = new BloomFilter(10);

    /** Has a table compacted that is half removed keys somewhere, even if no more writes push it down. */
    private final TablePropertiesCollectorFactory removals =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(2 * MANY_REMOVALS, MANY_REMOVALS, 0);

    private final Options database;

    /** No log of its own: the Raft log has every write since the last checkpoint. */
    private final WriteOptions writing = new WriteOptions().setDisableWAL(true);

    private final WriteOptions writingAtOnce = new WriteOptions(writing).setNoSlowdown(true);
    private final long memoryBytes;

    /** @param memoryBytes its part of the memory */
    RocksOptions(long memoryBytes, RocksMemory memory) {
        this.memoryBytes = memoryBytes;
        long buffer = Math.min(memoryBytes / 8, 128 * MIB);
        long table = Math.min(buffer, 64 * MIB);
        this.memory = memory;
        this.database = withNamedOptions()
                .setCreateIfMissing(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setWriteBufferSize(buffer)
                .setMaxWriteBufferNumber(3)
                .setMemtableWholeKeyFiltering(true) // each put reads the old value, which is seldom in a write buffer
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setTargetFileSizeBase(table) // a purge rewrites a table for one removed key
                .setMaxBytesForLevelBase(buffer) // and the first level, where it cuts new tables into pieces
                .setMaxCompactionBytes(25 * table) // RocksDB's default, to which a purge returns
                .setLevelCompactionDynamicLevelBytes(true)
                .setMaxBackgroundJobs(2)
                .setBytesPerSync(MIB) // a large sync would make those of the Raft log wait
                .setMaxManifestFileSize(1) // each change begins a new one, without the keys of deleted tables
                .setManifestPreallocationSize(0)
                .setMaxOpenFiles(512)
                .setSkipStatsUpdateOnDbOpen(true)
                .setAvoidFlushDuringShutdown(true)
                .setStatsDumpPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2);
        memory.acquire(database, tables());
        database.setTablePropertiesCollectorFactory(List.of(removals));
    }

    /** The Java API has no setters for these options. */
    private static Options withNamedOptions() {
        Properties named = new Properties();
        named.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
        named.setProperty("max_manifest_space_amp_pct", "0");
        try (DBOptions general = DBOptions.getDBOptionsFromProps(named);
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            return new Options(general, family);
        }
    }

    /** Indexes and filters are in small parts, so that a state whose filters exceed the cache only gets slower. */
    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setBlockSize(8 << 10)
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setIndexShortening(IndexShorteningMode.kNoShortening) // a made-up key may equal a removed one
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true);
    }

    Options database() {
        return database;
    }

    /** Opens a database whose tables stay as they are, until compactions are enabled. */
    RocksDB openWithoutCompactions(Path folder) throws RocksDBException {
        database.setDisableAutoCompactions(true);
        try {
            return RocksDB.open(database, folder.toString());
        } finally {
            database.setDisableAutoCompactions(false);
        }
    }

    WriteOptions writing() {
        return writing;
    }

    /** Returns the options for a write that fails instead of waiting. */
    WriteOptions writingAtOnce() {
        return writingAtOnce;
    }

    long memoryBytes() {
        return memoryBytes;
    }

    long usedMemory() {
        return memory.usedByEach();
    }

    @Override
    public void close() {
        if (!database.isOwningHandle()) {
            return;
        }
        List.of(writing, writingAtOnce, database, removals, filter).forEach(AbstractNativeReference::close);
        memory.release();
    }
}
