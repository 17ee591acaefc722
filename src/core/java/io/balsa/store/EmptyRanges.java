package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;

/**
 * Ranges of the store that are known to have no key. A removed key leaves a marker until a compaction drops it, and
 * each scan of a queue would pass all markers at its head again. Forgetting a range costs only time.
 *
 * <p>Only the applier's thread may use it. Any thread may use a {@link Frozen}.
 */
final class EmptyRanges {
    /** With more heap than this, in bytes, all ranges are forgotten. */
    private static final long MOST_BYTES = 1 << 20;

    private static final int RANGE_BYTES = 96;

    /** For the first key of each range, the first key above it. No two ranges overlap. */
    private PairTree ends = new PairTree();

    private long bytes;

    /** The ranges at one moment. */
    record Frozen(PairTree.Frozen ends, long bytes) {

        /** Returns the first empty range that a scan meets, with its beginning as key and its end as value. */
        Optional<Entry> firstIn(KeyRange scan) {
            if (scan.descending()) {
                return first(ends, new KeyRange(new byte[0], scan.to(), true))
                        .filter(range -> isBelow(scan.from(), range.value()));
            }
            return holding(ends, scan.from()).or(() -> first(ends, scan));
        }
    }

    Frozen freeze() {
        return new Frozen(ends.freeze(), bytes);
    }

    void restore(Frozen earlier) {
        ends = earlier.ends().thaw();
        bytes = earlier.bytes();
    }

    void clear() {
        ends = new PairTree();
        bytes = 0;
    }

    /** Notes that there is no key from {@code from} on and below {@code to}. */
    void add(byte[] from, byte[] to) {
        byte[] start = holding(ends, from).map(Entry::key).orElse(from);
        byte[] end = holding(ends, to).map(Entry::value).orElse(to);
        ends.freeze().iterate(new KeyRange(start, Optional.of(end), false)).forEachRemaining(this::remove);
        put(start, end);
    }

    /** Notes that a key has a value now. */
    void exclude(byte[] key) {
        if (bytes > 0) {
            holding(ends, key).ifPresent(range -> {
                remove(range);
                put(range.key(), key);
                put(KeyRange.next(key), range.value());
            });
        }
    }

    private void put(byte[] from, byte[] to) {
        if (isBelow(from, to)) {
            ends.exchange(from, to);
            bytes += RANGE_BYTES + (long) from.length + to.length;
        }
        if (bytes > MOST_BYTES) {
            clear();
        }
    }

    private void remove(Entry range) {
        ends.exchange(range.key(), null);
        bytes -= RANGE_BYTES + (long) range.key().length + range.value().length;
    }

    private static Optional<Entry> holding(SortedPairs ends, byte[] key) {
        return first(ends, new KeyRange(new byte[0], Optional.of(KeyRange.next(key)), true))
                .filter(range -> isBelow(key, range.value()));
    }

    private static Optional<Entry> first(SortedPairs ends, KeyRange range) {
        Iterator<Entry> ranges = ends.iterate(range);
        return ranges.hasNext() ? Optional.of(ranges.next()) : Optional.empty();
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
