package io.balsa.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The batches that may be in no table yet, oldest first. RocksDB loses them when it has to be opened again. */
final class UnflushedWrites implements AutoCloseable {
    private final Deque<WriteBatch> batches = new ArrayDeque<>();
    private long entries;

    /** Takes over a batch that was just written. */
    void add(WriteBatch batch) {
        batches.addLast(batch);
        entries += batch.count();
    }

    /** Frees the batches that RocksDB no longer has in its buffers. No write may be running. */
    void trim(RocksDB database) throws RocksDBException {
        long buffered = database.getLongProperty("rocksdb.num-entries-active-mem-table")
                + database.getLongProperty("rocksdb.num-entries-imm-mem-tables");
        while (!batches.isEmpty() && entries - batches.getFirst().count() >= buffered) {
            try (WriteBatch flushed = batches.removeFirst()) {
                entries -= flushed.count();
            }
        }
    }

    List<WriteBatch> all() {
        return List.copyOf(batches);
    }

    @Override
    public void close() {
        batches.forEach(WriteBatch::close);
        batches.clear();
    }
}
