package io.balsa.rocksdb;

import io.balsa.store.Engine;
import io.balsa.store.KeyRange;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A snapshot of RocksDB. Each call holds the engine open, so that no thread meets freed memory. */
final class RocksView implements Engine.View {
    /** A page with more entries belongs to a long scan, which should not push other blocks out of the cache. */
    private static final int LARGEST_CACHED_PAGE = 256;

    private final RocksEngine engine;
    private final RocksDB database;
    private final Snapshot snapshot;
    private final ReadOptions reading;

    RocksView(RocksEngine engine, RocksDB database) {
        this.engine = engine;
        this.database = database;
        this.snapshot = database.getSnapshot();
        this.reading = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public byte[] find(byte[] key) {
        return engine.read(() -> database.get(reading, key));
    }

    @Override
    public List<Entry> page(KeyRange range, int maxEntries, int maxBytes) {
        return engine.read(() -> {
            try (Slice from = new Slice(range.from());
                    Slice to = range.to().map(Slice::new).orElse(null);
                    ReadOptions bounded = new ReadOptions(reading)) {
                bounded.setFillCache(maxEntries <= LARGEST_CACHED_PAGE).setIterateLowerBound(from);
                Optional.ofNullable(to).ifPresent(bounded::setIterateUpperBound);
                return page(bounded, range.descending(), maxEntries, maxBytes);
            }
        });
    }

    private List<Entry> page(ReadOptions bounded, boolean descending, int maxEntries, int maxBytes)
            throws RocksDBException {
        try (RocksIterator cursor = database.newIterator(bounded)) {
            List<Entry> page = read(cursor, descending, maxEntries, maxBytes);
            cursor.status(); // an iterator that has met damage looks like one at its end
            return page;
        }
    }

    private static List<Entry> read(RocksIterator cursor, boolean descending, int maxEntries, int maxBytes) {
        List<Entry> page = new ArrayList<>();
        Runnable move = descending ? cursor::seekToLast : cursor::seekToFirst;
        for (long bytes = 0; page.size() < maxEntries && bytes < maxBytes; ) {
            move.run();
            if (!cursor.isValid()) {
                break;
            }
            Entry entry = new Entry(cursor.key(), cursor.value());
            page.add(entry);
            bytes += entry.key().length + (long) entry.value().length;
            move = descending ? cursor::prev : cursor::next;
        }
        return page;
    }

    @Override
    public void close() {
        engine.release(this);
    }

    void free() {
        reading.close();
        database.releaseSnapshot(snapshot);
    }
}
