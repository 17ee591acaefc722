package io.balsa.history;

import io.balsa.model.EntryId;
import io.balsa.model.Lineage;

/**
 * A folder that a node has set aside after its shard has moved away.
 *
 * @param committed the last entry that the folder knows as committed, or {@link EntryId#NONE}
 */
public record KeptFolder(String name, EntryId committed, EntryId last) {
    /**
     * Fails unless the shard has the committed entries of the folder, and has replaced its last one.
     *
     * <p>The node has judged by the leader of that time. If that leader has failed at once, and the next one had the
     * same entries as the folder, this fails although the node was right.
     */
    public void judge(Lineage shard) {
        String found = this + " and the shard's " + shard;
        if (!committed.equals(EntryId.NONE) && !has(shard, committed, found)) {
            throw new BrokenPromise("A committed entry is never replaced", found);
        }
        if (has(shard, last, found)) {
            throw new BrokenPromise("A node keeps only a folder with entries that its shard lacks", found);
        }
    }

    private static boolean has(Lineage shard, EntryId entry, String found) {
        long term = shard.termAt(entry.index())
                .orElseThrow(() -> new AssertionError("The shard's terms do not reach back to the folder: " + found));
        return term == entry.term();
    }
}
