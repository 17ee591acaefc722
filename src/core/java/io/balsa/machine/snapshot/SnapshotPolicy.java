package io.balsa.machine.snapshot;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import java.util.Optional;

/**
 * Decides when a snapshot is due (§7). Counts what was applied since the last one, and keeps the metadata for the next.
 */
@InternalApi
public final class SnapshotPolicy {
    private final Settings.Snapshots limits;
    private EntryId last = EntryId.NONE;
    private long time;
    private Optional<LogEntry> configuration = Optional.empty();
    private EntryId covered = EntryId.NONE;
    private EntryId coveredBefore = EntryId.NONE;
    private long bytes;
    private long entries;
    private long bytesInProgress;
    private long entriesInProgress;
    private long stateBytes;

    public SnapshotPolicy(Settings.Snapshots limits) {
        this.limits = limits;
    }

    /** Counts applied entries. */
    public void add(Entries applied) {
        last = applied.last();
        time = applied.timeAt(last.index());
        bytes += applied.bytes();
        entries += applied.count();
    }

    /** Records the configuration of an applied entry, if it has one. */
    public void note(LogEntry entry) {
        if (entry.payload() instanceof Payload.Reconfigure) {
            configuration = Optional.of(entry);
        }
    }

    /** Records that the state was restored from a snapshot of this size in bytes. */
    public void begin(Snapshot snapshot, long size) {
        last = snapshot.last();
        time = snapshot.time();
        configuration = Optional.of(snapshot.configuration());
        cover(snapshot.last());
        saved(size);
    }

    /** Records that a snapshot up to this entry is in progress. */
    public void cover(EntryId upTo) {
        coveredBefore = covered;
        covered = upTo;
        bytesInProgress = bytes;
        entriesInProgress = entries;
        bytes = 0;
        entries = 0;
    }

    /** Records that this snapshot was saved, with its size in bytes. */
    public void saved(long size) {
        stateBytes = size;
        coveredBefore = covered;
        bytesInProgress = 0;
        entriesInProgress = 0;
    }

    /** Records that this snapshot has failed. The entries it would have covered count towards the next one. */
    public void failed() {
        covered = coveredBefore;
        bytes += bytesInProgress;
        entries += entriesInProgress;
        saved(stateBytes);
    }

    /**
     * Returns whether a snapshot is due. The log since the last one must be several times as large as the state, so
     * that snapshots stay cheap, but never larger than a restart should have to apply again (thesis §5.1.2).
     */
    public boolean isDue() {
        long worthwhile = Math.max(limits.minLogBytes(), limits.expansionFactor() * stateBytes);
        return bytes >= Math.min(worthwhile, limits.maxLogBytes()) || entries >= limits.maxLogEntries();
    }

    /** Returns whether anything was applied since the last snapshot. */
    public boolean hasNews() {
        return entries > 0;
    }

    /** Returns the last entry of the newest snapshot, or of the one in progress. */
    public EntryId covered() {
        return covered;
    }

    /** Returns the metadata of a snapshot taken now; empty when nothing new was applied, or no configuration yet. */
    public Optional<Snapshot> next() {
        return last.equals(covered) ? Optional.empty() : configuration.map(entry -> new Snapshot(last, time, entry));
    }
}
