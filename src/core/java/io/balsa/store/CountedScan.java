package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.Iterator;

/** An iteration that knows how much of its work was for keys that are gone. */
interface CountedScan extends Iterator<Entry> {

    /** Returns about how many removed keys it has passed so far. */
    long removals();

    static long removalsOf(Iterator<Entry> entries) {
        return entries instanceof CountedScan counted ? counted.removals() : 0;
    }
}
