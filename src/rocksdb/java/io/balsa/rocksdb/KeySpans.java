package io.balsa.rocksdb;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.rocksdb.SstFileMetaData;

/** A set of keys, as spans that do not overlap. Not thread-safe. */
final class KeySpans {
    /** The heap of a span besides its keys, in bytes. */
    private static final int SPAN_BYTES = 80;

    /** From the first key of each span to its last. */
    private final NavigableMap<byte[], byte[]> spans = new TreeMap<>(Arrays::compareUnsigned);

    private long bytes;

    /** The keys from the first to the last, including both. */
    record Span(byte[] first, byte[] last) {
        static Span of(SstFileMetaData table) {
            return new Span(table.smallestKey(), table.largestKey());
        }

        boolean overlaps(Span other) {
            return !isBelow(last, other.first) && !isBelow(other.last, first);
        }
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    /** Returns about how much heap the set takes. */
    long bytes() {
        return bytes;
    }

    boolean overlaps(Span span) {
        Map.Entry<byte[], byte[]> before = spans.floorEntry(span.last());
        return before != null && !isBelow(before.getValue(), span.first());
    }

    void add(Span span) {
        byte[] first = span.first();
        byte[] last = span.last();
        while (overlaps(span)) {
            Span old = remove(spans.floorKey(span.last()));
            first = isBelow(old.first(), first) ? old.first() : first;
            last = isBelow(last, old.last()) ? old.last() : last;
        }
        spans.put(first, last);
        bytes += SPAN_BYTES + first.length + last.length;
    }

    private Span remove(byte[] first) {
        byte[] last = spans.remove(first);
        bytes -= SPAN_BYTES + first.length + last.length;
        return new Span(first, last);
    }

    /** Returns the spans in the order of their keys. */
    List<Span> all() {
        return spans.entrySet().stream()
                .map(span -> new Span(span.getKey(), span.getValue()))
                .toList();
    }

    /**
     * Joins neighbors that have no whole table between them. The set then overlaps the same tables as before, and has
     * at most one span more than there are tables.
     *
     * @param tables sorted, and without overlaps
     */
    void join(List<Span> tables) {
        List<Span> before = all();
        int next = 0;
        for (int right = 1; right < before.size(); right++) {
            Span gap = new Span(
                    /* first= */ before.get(right - 1).last(),
                    /* last= */ before.get(right).first());
            while (next < tables.size()
                    && !isBelow(gap.first(), tables.get(next).first())) {
                next++;
            }
            if (next == tables.size() || !isBelow(tables.get(next).last(), gap.last())) {
                add(gap);
            }
        }
    }

    /**
     * Returns the first span, or its beginning if it overlaps more than so many tables.
     *
     * @param tables sorted, and without overlaps
     */
    Span first(List<Span> tables, int mostTables) {
        Span whole = new Span(spans.firstKey(), spans.firstEntry().getValue());
        List<Span> overlapped = tables.stream().filter(whole::overlaps).toList();
        return overlapped.size() > mostTables
                ? new Span(whole.first(), overlapped.get(mostTables - 1).last())
                : whole;
    }

    /** Removes what {@link #first} has returned. */
    void removeFirst(Span beginning) {
        byte[] last = remove(beginning.first()).last();
        if (isBelow(beginning.last(), last)) {
            add(new Span(Arrays.copyOf(beginning.last(), beginning.last().length + 1), last));
        }
    }
}
