package io.balsa.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/**
 * The cache of one database, or of all databases of a node. Their write buffers, indexes and filters count towards it.
 * It exists while any of them is open. Thread-safe.
 */
final class RocksMemory {
    private final long bytes;
    private LRUCache cache;
    private WriteBufferManager buffers;
    private int users;

    RocksMemory(long bytes) {
        this.bytes = bytes;
    }

    /** Lets a database use this memory, until it calls {@link #release}. */
    synchronized void acquire(Options database, BlockBasedTableConfig tables) {
        if (users++ == 0) {
            cache = new LRUCache(bytes, 4, false, 0.5);
            buffers = new WriteBufferManager(bytes, cache);
        }
        BackgroundJobs.provideThreads(users);
        database.setTableFormatConfig(tables.setBlockCache(cache)).setWriteBufferManager(buffers);
    }

    synchronized void release() {
        if (--users == 0) {
            buffers.close();
            cache.close();
        }
    }

    /** Returns an equal part of the usage for each database, so that their sum is that of the node. */
    synchronized long usedByEach() {
        return cache.getUsage() / users;
    }
}
