package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The view through which the condition of a waiting query reads. It notes the keys and ranges, so that the condition
 * runs again only after a write to one of them.
 */
@InternalApi
public final class ReadSet implements SortedPairs {
    /** A condition that reads more runs again after every write. */
    private static final int MOST_RANGES = 16;

    private final Space space;
    private final List<KeyRange> ranges = new ArrayList<>(2);

    public ReadSet(Space space) {
        this.space = space;
    }

    /** Makes a condition run again after every write, because it also reads what its machine has on the heap. */
    public static void dependOnAll(StoreView view) {
        if (StoreCall.pairsOf(view) instanceof ReadSet reads) {
            reads.note(KeyRange.ALL);
        }
    }

    @Override
    public byte[] find(byte[] key) {
        note(new KeyRange(key.clone(), Optional.of(KeyRange.next(key)), false));
        return space.find(key);
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        note(range);
        return space.iterate(range);
    }

    private void note(KeyRange range) {
        if (ranges.size() <= MOST_RANGES) {
            ranges.add(ranges.size() < MOST_RANGES ? range : KeyRange.ALL);
        }
    }

    /** Runs an action once, when a read so far may have another result. The returned action cancels that. */
    public Runnable onWrite(Runnable action) {
        return space.watchedKeys().add(ranges, action)::cancel;
    }
}
