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
import org.rocksdb.Status;

/** A snapshot of RocksDB. Each call holds the engine open, so that no thread meets freed memory. */
final class RocksView implements Engine.View {
    /** A page with more entries belongs to a long scan, which should not push other blocks out of the cache. */
    private static final int LARGEST_CACHED_PAGE = 256;

    private final RocksEngine engine;
    private RocksDB database;
    private Snapshot snapshot;
    private ReadOptions reading;

    /** That of the snapshot, which another thread may free at any moment. */
    private volatile long sequence;

    RocksView(RocksEngine engine, RocksDB database) {
        this.engine = engine;
        take(database);
    }

    /** Begins to show the present content. No call of the view may be running. */
    void take(RocksDB open) {
        database = open;
        snapshot = open.getSnapshot();
        sequence = snapshot.getSequenceNumber();
        reading = new ReadOptions().setSnapshot(snapshot);
    }

    boolean isBefore(long other) {
        return sequence < other;
    }

    @Override
    public byte[] find(byte[] key) {
        return engine.read(() -> database.get(reading, key));
    }

    @Override
    public Engine.Page page(KeyRange range, int maxEntries, int maxBytes) {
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

    /** Passes a long run of removed keys only for the first entry, because the reader may not want the others. */
    private Engine.Page page(ReadOptions bounded, boolean descending, int maxEntries, int maxBytes)
            throws RocksDBException {
        bounded.setMaxSkippableInternalKeys(Engine.MANY_REMOVALS);
        Engine.Page near = tryPage(bounded, descending, maxEntries, maxBytes);
        if (near.isLast() || !near.entries().isEmpty()) {
            return near;
        }
        Engine.Page far = tryPage(bounded.setMaxSkippableInternalKeys(0), descending, 1, maxBytes);
        return new Engine.Page(far.entries(), far.isLast(), true);
    }

    private Engine.Page tryPage(ReadOptions bounded, boolean descending, int maxEntries, int maxBytes)
            throws RocksDBException {
        try (RocksIterator cursor = database.newIterator(bounded)) {
            List<Entry> page = read(cursor, descending, maxEntries, maxBytes);
            return new Engine.Page(page, !hasGivenUp(cursor) && !cursor.isValid(), false);
        }
    }

    /** An iterator that has met damage, or too many removed keys, looks like one at its end. */
    private static boolean hasGivenUp(RocksIterator cursor) throws RocksDBException {
        try {
            cursor.status();
            return false;
        } catch (RocksDBException e) {
            if (!Failures.has(e, Status.Code.Incomplete)) {
                throw e;
            }
            return true;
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
