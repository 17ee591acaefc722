package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.store.StoreView.Entry;
import java.util.Iterator;

/**
 * Sorted keys and values, on the heap or on disk. Arrays are shared, and must not be changed. A missing value is null,
 * because the key-value machine calls these methods for every command.
 */
@InternalApi
public interface SortedPairs {

    /** Returns the value of a key, or null. */
    byte[] find(byte[] key);

    Iterator<Entry> iterate(KeyRange range);

    /** Returns the pairs whose key begins with a prefix, with that prefix removed. */
    default SortedPairs within(byte[] prefix) {
        return new PrefixedPairs(this, prefix);
    }

    /** Pairs that one thread changes. Unless the implementation allows it, it must not do so during an iteration. */
    interface Mutable extends SortedPairs {

        /**
         * Sets the value of a key.
         *
         * @param value null to remove the key
         * @return the value before, or null
         */
        byte[] exchange(byte[] key, byte[] value);

        /** Sets the value of a key that has none. */
        default void add(byte[] key, byte[] value) {
            exchange(key, value);
        }

        @Override
        default Mutable within(byte[] prefix) {
            return new PrefixedPairs.Changing(this, prefix);
        }
    }
}
