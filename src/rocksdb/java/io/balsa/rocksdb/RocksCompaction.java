package io.balsa.rocksdb;

import io.balsa.rocksdb.KeySpans.Span;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.Engine.Progress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Removes from the tables what the writes up to a sequence number have removed or replaced. Each attempt rewrites the
 * tables of one span of the {@link ReplacedKeys}, so the work depends on those keys and not on the size of the state.
 */
final class RocksCompaction implements Engine.Compaction {

    /** The shards of a process take turns, so that their compactions share neither the disk's time nor its room. */
    private static final Semaphore TURN = new Semaphore(1);

    /** One attempt rewrites at most this many tables of the last level, so that it ends within a known time. */
    private static final int MOST_TABLES = 16;

    private final RocksEngine engine;
    private final long sequence;
    private final KeySpans left = new KeySpans();
    private final Runnable onRewritten;

    /** The files that were no live tables after the last rewrite. They stay while a read uses them. */
    private Optional<Set<String>> replaced = Optional.empty();

    RocksCompaction(RocksEngine engine, long sequence, List<Span> keys, Runnable onRewritten) {
        this.engine = engine;
        this.sequence = sequence;
        this.onRewritten = onRewritten;
        keys.forEach(left::add);
    }

    @Override
    public Progress attempt() throws StorageFullException {
        if (left.isEmpty()) {
            return deleteReplaced();
        } else if (engine.hasViewBefore(sequence)) {
            return Progress.AWAITS_READER;
        } else if (!TURN.tryAcquire()) {
            return Progress.AWAITS_TURN;
        }
        try {
            Span next = left.first(engine.lastLevel(), MOST_TABLES);
            engine.compact(engine.bytesOfTablesWith(left), rewrite -> rewrite.run(next, sequence));
            left.removeFirst(next);
        } finally {
            TURN.release();
        }
        return left.isEmpty() && deleteReplaced() == Progress.DONE ? Progress.DONE : Progress.ADVANCED;
    }

    private Progress deleteReplaced() {
        onRewritten.run();
        Set<String> kept = engine.deleteUnusedTables();
        replaced = replaced.or(() -> Optional.of(kept));
        return kept.stream().anyMatch(replaced.orElseThrow()::contains) ? Progress.AWAITS_DELETION : Progress.DONE;
    }
}
