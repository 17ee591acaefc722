package io.balsa.store;

import io.balsa.model.Bytes;
import io.balsa.store.StoreView.Entry;
import java.util.Arrays;
import java.util.Iterator;

/** The pairs whose key begins with a prefix, with that prefix removed. */
class PrefixedPairs implements SortedPairs {
    private final SortedPairs all;
    private final byte[] prefix;

    PrefixedPairs(SortedPairs all, byte[] prefix) {
        this.all = all;
        this.prefix = prefix;
    }

    @Override
    public final byte[] find(byte[] key) {
        return all.find(whole(key));
    }

    @Override
    public final Iterator<Entry> iterate(KeyRange range) {
        return new MappedIterator(
                all.iterate(range.behind(prefix)),
                entry -> new Entry(Arrays.copyOfRange(entry.key(), prefix.length, entry.key().length), entry.value()));
    }

    final byte[] whole(byte[] key) {
        return Bytes.join(prefix, key);
    }

    /** Such pairs of a whole that can be changed. */
    static final class Changing extends PrefixedPairs implements Mutable {
        private final Mutable changed;

        Changing(Mutable all, byte[] prefix) {
            super(all, prefix);
            this.changed = all;
        }

        @Override
        public byte[] exchange(byte[] key, byte[] value) {
            return changed.exchange(whole(key), value);
        }
    }
}
