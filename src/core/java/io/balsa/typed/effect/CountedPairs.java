package io.balsa.typed.effect;

import io.balsa.machine.Sized;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The pairs of the effects during one step. It counts their sizes in the summary, and remembers what has changed. */
final class CountedPairs implements SortedPairs.Mutable {
    /** The heap of a node of the tree. Replicas decide by it, so it must not change. */
    private static final int NODE_BYTES = 48;

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;
    private final List<Change> changes = new ArrayList<>();
    private boolean keepsAll;
    private long touchedBytes;

    /** A value is null when the key has none. */
    record Change(byte[] key, byte[] before, byte[] after) {}

    CountedPairs(SortedPairs.Mutable pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    @Override
    public byte[] find(byte[] key) {
        return pairs.find(key);
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return pairs.iterate(range);
    }

    @Override
    public byte[] exchange(byte[] key, byte[] value) {
        byte[] before = pairs.exchange(key, value);
        long growth = bytesOf(key, value) - bytesOf(key, before);
        switch (key[0]) {
            case Keys.EVENT -> summary.eventBytes += growth;
            case Keys.ANSWER, Keys.EXPIRY, Keys.HANDED_OVER -> summary.answerBytes += growth;
            default -> summary.otherBytes += growth;
        }
        touchedBytes += Math.abs(growth);
        if (keepsAll || key[0] == Keys.SESSION) {
            changes.add(new Change(key, before, value));
        }
        return before;
    }

    private static long bytesOf(byte[] key, byte[] value) {
        return value == null ? 0 : NODE_BYTES + Sized.ofArray(key.length) + Sized.ofArray(value.length);
    }

    /** Returns the size of all pairs that were added or removed. */
    long touchedBytes() {
        return touchedBytes;
    }

    /** Must be called before the first change, for {@link #undo}. */
    void keepAllChanges() {
        keepsAll = true;
    }

    /** Returns at least the changes of the sessions' marks. */
    List<Change> changes() {
        return changes;
    }

    /** Takes all changes back, but not those of the summary. */
    void undo() {
        for (int i = changes.size() - 1; i >= 0; i--) {
            pairs.exchange(changes.get(i).key(), changes.get(i).before());
        }
    }
}
