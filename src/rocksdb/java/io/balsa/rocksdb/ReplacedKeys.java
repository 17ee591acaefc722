package io.balsa.rocksdb;

import io.balsa.rocksdb.KeySpans.Span;
import io.balsa.store.Engine;
import io.balsa.store.StoreView.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The keys that were removed or overwritten, and whose old pairs the tables may still have. A new key is not one of
 * them. The set may have more keys than that, and never has fewer. Only the writing thread may use it, except for
 * {@link #forget}.
 */
final class ReplacedKeys {
    /** Above this many bytes, or twice what the last join has left, neighbors are joined. */
    private static final long FIRST_LIMIT = 256 << 10;

    private static final byte[] NO_VALUE = new byte[0];

    /** The keys from before the last {@link #collect}, until its compaction has ended. */
    private final AtomicReference<List<Span>> earlier;

    private KeySpans recent = new KeySpans();
    private long limit = FIRST_LIMIT;

    /**
     * A checkpoint does not say which of its writes have replaced a pair, so all count. RocksDB sets the sequence
     * numbers in a table to zero when it has nothing older.
     */
    ReplacedKeys(RocksDB opened) {
        this.earlier = new AtomicReference<>(opened.getLiveFilesMetaData().stream()
                .filter(table -> table.largestSeqno() > 0)
                .map(Span::of)
                .toList());
    }

    /** Looks at an entry that is about to be written. */
    void note(RocksDB database, Entry entry) throws RocksDBException {
        byte[] key = entry.key();
        Span span = new Span(key, key);
        if (recent.overlaps(span) || !replaces(database, entry)) {
            return;
        }
        recent.add(span);
        if (recent.bytes() > limit) {
            recent.join(TableRewrite.lastLevel(database));
            limit = Math.max(FIRST_LIMIT, 2 * recent.bytes());
        }
    }

    /** The mark of a removal names its key, so it counts even if the engine has never had that key. */
    private static boolean replaces(RocksDB database, Entry entry) throws RocksDBException {
        return entry.value() == Engine.DELETED
                ? !Arrays.equals(entry.key(), Engine.unusedKey())
                : database.get(entry.key(), NO_VALUE) != RocksDB.NOT_FOUND;
    }

    /** Returns all keys so far. The next call returns them again, unless they are {@link #forget forgotten}. */
    List<Span> collect(RocksDB database) {
        earlier.get().forEach(recent::add);
        recent.join(TableRewrite.lastLevel(database));
        List<Span> all = recent.all();
        earlier.set(all);
        recent = new KeySpans();
        limit = FIRST_LIMIT;
        return all;
    }

    /** Drops a result of {@link #collect} whose old pairs are gone, unless a later result includes it. */
    void forget(List<Span> collected) {
        earlier.compareAndSet(collected, List.of());
    }
}
