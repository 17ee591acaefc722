package io.balsa.storage;

import io.balsa.model.EntryId;
import io.balsa.model.TermRanges;
import java.io.IOException;
import java.util.Optional;

/**
 * The committed entry that the log must have. A server saves an entry in the {@link HistoryStore} only after its log
 * or a snapshot has it durably, and never truncates it. So a folder that lacks it has lost synced data, even if the
 * damage has also destroyed every mark in the log.
 *
 * @param entry {@link EntryId#NONE} if a snapshot covers the saved one, because a crash may have come before the log
 *     was reset to that snapshot
 * @param mayBeReplaced whether version 1.0.0 can open the folder. It ignores the saved entry, and overwrites it with
 *     that of a recovered leader
 */
record SavedCommit(EntryId entry, boolean mayBeReplaced) {
    /** Requires nothing of the log. */
    static final SavedCommit NONE = new SavedCommit(EntryId.NONE, false);

    static SavedCommit of(EntryId saved, Disk disk, StorageIdentity identity) throws IOException {
        boolean isInSnapshot = new SnapshotStore(disk, identity.clusterId(), identity.group())
                .ids().stream().anyMatch(snapshot -> snapshot.index() >= saved.index());
        return isInSnapshot ? NONE : new SavedCommit(saved, !identity.rules().hasHistory());
    }

    /** Describes the loss, if a log with these terms lacks the entry. */
    Optional<String> lossIn(TermRanges log) {
        boolean differs = !mayBeReplaced && log.covers(entry.index()) && log.termAt(entry.index()) != entry.term();
        boolean wasReplaced = mayBeReplaced && log.last().term() > entry.term(); // no lost tail ends in a later term
        boolean isShorter = !wasReplaced && log.last().index() < entry.index();
        return isShorter || differs
                ? Optional.of("the log ends at " + log.last() + " and lacks entry " + entry + ", which the file "
                        + HistoryStore.FILE + " records as synced and committed")
                : Optional.empty();
    }
}
