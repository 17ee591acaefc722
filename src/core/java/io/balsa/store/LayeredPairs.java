package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Frozen writes on top of older pairs. A value {@link Engine#DELETED} hides its key. Any thread may read it. */
record LayeredPairs(PairTree.Frozen newer, SortedPairs older) implements SortedPairs {

    @Override
    public byte[] find(byte[] key) {
        return find(newer, older, key);
    }

    static byte[] find(SortedPairs newer, SortedPairs older, byte[] key) {
        byte[] value = newer.find(key);
        if (value == null) {
            return older.find(key);
        }
        return value == Engine.DELETED ? null : value;
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return new Merge(newer.iterate(range), older.iterate(range), range.descending() ? -1 : 1);
    }

    /** The entries of two sorted sequences. Of two with one key, the newer counts. */
    private static final class Merge implements CountedScan {
        private final Iterator<Entry> newer;
        private final Iterator<Entry> older;
        private final int direction;
        private Entry nextNewer;
        private Entry nextOlder;
        private Entry next;
        private long removals;

        Merge(Iterator<Entry> newer, Iterator<Entry> older, int direction) {
            this.newer = newer;
            this.older = older;
            this.direction = direction;
        }

        @Override
        public boolean hasNext() {
            while (next == null) {
                nextNewer = nextNewer == null && newer.hasNext() ? newer.next() : nextNewer;
                nextOlder = nextOlder == null && older.hasNext() ? older.next() : nextOlder;
                if (nextNewer == null && nextOlder == null) {
                    return false;
                }
                Entry first = takeFirst();
                next = first.value() == Engine.DELETED ? null : first;
                removals += next == null ? 1 : 0;
            }
            return true;
        }

        @Override
        public long removals() {
            return removals + CountedScan.removalsOf(older);
        }

        private Entry takeFirst() {
            int order = order();
            Entry first = order <= 0 ? nextNewer : nextOlder;
            nextNewer = order <= 0 ? null : nextNewer;
            nextOlder = order >= 0 ? null : nextOlder;
            return first;
        }

        /** Returns less than 0 when the newer entry comes first, and 0 when both have one key. */
        private int order() {
            if (nextNewer == null || nextOlder == null) {
                return nextNewer == null ? 1 : -1;
            }
            return direction * Arrays.compareUnsigned(nextNewer.key(), nextOlder.key());
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Entry entry = next;
            next = null;
            return entry;
        }
    }
}
