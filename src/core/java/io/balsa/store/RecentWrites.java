package io.balsa.store;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys of a {@link Space} that were written since its waiting queries were last checked. It keeps nothing while no
 * query waits. Where it does not know, it says that a key may have changed.
 */
final class RecentWrites {
    private static final int MOST_BYTES = 256 * 1024;
    private static final int KEY_BYTES = 64;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);

    /** The count of changes after which all written keys are known. */
    private long since = UNKNOWN;

    private long bytes;
    private boolean isChecked;

    /** A condition has been checked, so the next write begins a new set. */
    void checked() {
        isChecked = true;
    }

    /** @param before the count of changes without this one */
    void add(byte[] key, long before) {
        if (isChecked) {
            forget();
            since = before;
        }
        if (since != UNKNOWN && keys.add(key.clone())) {
            bytes += KEY_BYTES + key.length;
            if (bytes > MOST_BYTES) {
                forget();
            }
        }
    }

    void forget() {
        keys.clear();
        bytes = 0;
        since = UNKNOWN;
        isChecked = false;
    }

    /** Returns whether a key in these ranges may have been written after a count of changes. */
    boolean mayTouch(List<KeyRange> ranges, long after) {
        if (after < since) {
            return true;
        }
        for (KeyRange range : ranges) {
            byte[] first = keys.ceiling(range.from());
            if (first != null && range.endsAfter(first)) {
                return true;
            }
        }
        return false;
    }
}
