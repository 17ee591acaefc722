package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Pairs whose scans skip the {@link EmptyRanges}.
 *
 * @param found is told, on the thread of a scan, of an empty range that later scans should skip
 */
record SkippingPairs(SortedPairs pairs, EmptyRanges.Frozen empty, Consumer<KeyRange> found) implements SortedPairs {

    @Override
    public byte[] find(byte[] key) {
        return pairs.find(key);
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return new Scan(this, range);
    }

    /** Reads the parts between the empty ranges, one after the other. */
    private static final class Scan implements Iterator<Entry> {
        /** The engine reads ahead of the heap, so the removed keys that it has passed may lie some entries further. */
        private static final int LOOK_AHEAD = 8;

        private final SkippingPairs source;
        private final KeyRange range;
        private final Deque<Entry> ready = new ArrayDeque<>(LOOK_AHEAD);
        private Iterator<Entry> part = Collections.emptyIterator();

        /** The keys after the present part. */
        private Optional<KeyRange> rest;

        private boolean beforeEmptyRange;
        private Entry last;
        private boolean ended;

        /** The removed keys and the empty ranges that were passed after the last entry. */
        private long removals;

        private int skips;

        Scan(SkippingPairs source, KeyRange range) {
            this.source = source;
            this.range = range;
            this.rest = Optional.of(range);
        }

        @Override
        public boolean hasNext() {
            if (ready.isEmpty() && !ended) {
                step(false);
                int further = removals >= Engine.MANY_REMOVALS ? LOOK_AHEAD : 0;
                for (int i = 0; i < further && !ended; i++) {
                    step(true);
                }
            }
            return !ready.isEmpty();
        }

        /** Reads one entry, and reports the keys before it if that was expensive or lets a known range grow. */
        private void step(boolean suspected) {
            removals = 0;
            skips = 0;
            Optional<Entry> next = read();
            if (suspected || removals >= Engine.MANY_REMOVALS || (skips > 0 && removals + skips > 1)) {
                KeyRange unread = last == null ? range : range.after(last.key());
                source.found()
                        .accept(next.map(entry -> unread.before(entry.key())).orElse(unread));
            }
            ended = next.isEmpty();
            next.ifPresent(ready::addLast);
            last = next.orElse(last);
        }

        private Optional<Entry> read() {
            while (!partHasNext()) {
                if (rest.isEmpty() || rest.get().isEmpty()) {
                    return Optional.empty();
                }
                openPart(rest.get());
            }
            return Optional.of(part.next());
        }

        private boolean partHasNext() {
            long before = CountedScan.removalsOf(part);
            boolean more = part.hasNext();
            removals += CountedScan.removalsOf(part) - before;
            skips += !more && beforeEmptyRange ? 1 : 0;
            return more;
        }

        private void openPart(KeyRange unread) {
            Optional<Entry> empty = source.empty().firstIn(unread);
            beforeEmptyRange = empty.isPresent();
            KeyRange keys = empty.map(known -> side(unread, known, !unread.descending()))
                    .orElse(unread);
            rest = empty.map(known -> side(unread, known, unread.descending()));
            part = keys.isEmpty() ? Collections.emptyIterator() : source.pairs().iterate(keys);
        }

        /** Returns the keys of a scan that are below an empty range, or above it. */
        private static KeyRange side(KeyRange scan, Entry empty, boolean below) {
            return below
                    ? new KeyRange(scan.from(), Optional.of(empty.key()), scan.descending())
                    : new KeyRange(empty.value(), scan.to(), scan.descending());
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return ready.removeFirst();
        }
    }
}
