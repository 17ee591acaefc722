package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A server's data folder, locked and recovered. Everything in it is durable, so the server may send messages that
 * depend on it.
 *
 * <p>{@link #open} repairs what a crash left unfinished, or fails with {@link CorruptionException}, {@link
 * FolderRefusedException} or {@link StorageException}.
 */
@InternalApi
public final class Storage implements AutoCloseable {
    private final String folder;
    private final Disk.Lock lock;
    private final Disk disk;
    private final boolean syncs;
    private volatile StorageIdentity identity;
    private final HardStateStore hardStateStore;
    private final HistoryStore historyStore;
    private final SegmentedLog log;
    private final SnapshotStore snapshots;
    private final Optional<SnapshotFile> snapshot;
    private final boolean fresh;
    private final Optional<TornTail> tornTail;
    private final Optional<String> damagedSnapshot;
    private final long syncedThrough;
    private final boolean finishedTruncation;
    private final boolean replayed;
    private final Optional<String> acceptedLoss;
    private final PurgeMark purgeMark;

    /**
     * An end of the log that was only half written when the server crashed. Recovery has cut it off.
     *
     * @param file the file in which the log now ends, relative to the data folder
     * @param offset position of the first byte known to be wrong
     * @param firstLost index of the first entry that is no longer in the log; no entry from there on was known to be
     *     synced
     */
    public record TornTail(String file, long offset, String reason, long firstLost) {
        @Override
        public String toString() {
            return "cut a torn tail off " + file + " at byte " + offset + " (" + reason + "): from entry " + firstLost
                    + " on nothing was known to be synced";
        }
    }

    private Storage(Disk disk, Disk.Lock lock, StorageOptions options, boolean acceptsLoss) throws IOException {
        this.disk = disk;
        this.folder = disk.toString();
        this.lock = lock;
        this.syncs = options.sync();
        this.fresh = !disk.exists(StorageIdentity.FILE);
        if (fresh) {
            createFiles(disk, options);
        }
        identity = StorageIdentity.read(disk);
        identity.checkBelongsTo(options);
        hardStateStore = HardStateStore.reopen(disk);
        historyStore = HistoryStore.open(disk, identity);
        // Read before the log, so that a check of a running server's folder never finds the log behind it.
        SavedCommit saved = SavedCommit.of(historyStore.current().committed(), disk, identity);
        SavedCommit required = acceptsLoss ? SavedCommit.NONE : saved;
        replayed = RedoReplay.complete(disk, required);
        snapshots = new SnapshotStore(disk, options.clusterId(), options.group());
        LogRecovery recovery = new LogRecovery(disk, identity.storageId(), coveredByFiles(snapshots), required);
        log = recovery.recover(options);
        tornTail = recovery.tornTail();
        syncedThrough = recovery.syncedThrough();
        finishedTruncation = recovery.finishedTruncation();
        SnapshotRecovery snapshotRecovery = new SnapshotRecovery(snapshots, log);
        snapshot = snapshotRecovery.find();
        damagedSnapshot = snapshotRecovery.warning();
        acceptedLoss = saved.lossIn(log.terms());
        purgeMark = log.purge().continueFrom(PurgeMark.read(disk, identity.storageId()));
        historyStore.align(log.terms());
        disk.forceDir("");
    }

    /**
     * Opens the folder. Creates its files when it is empty.
     *
     * @throws FolderRefusedException when it belongs to another server, was written by a newer version, or is locked by
     *     another process
     * @throws CorruptionException when data that was known to be synced is missing or damaged
     * @throws StorageException when the disk failed, or has no room for an empty log
     */
    public static Storage open(Disk disk, StorageOptions options) {
        return open(disk, options, false);
    }

    /**
     * Opens the folder even if its log lacks entries that it records as committed. Only a forced recovery may do this,
     * because it begins a new history.
     */
    public static Storage openAcceptingLoss(Disk disk, StorageOptions options) {
        return open(disk, options, true);
    }

    private static Storage open(Disk disk, StorageOptions options, boolean acceptsLoss) {
        Disk.Lock lock = null;
        Storage opened = null;
        try {
            lock = disk.lock();
            opened = new Storage(disk, lock, options, acceptsLoss);
            return opened;
        } catch (IOException e) {
            throw new StorageException("cannot open the data folder " + disk, e);
        } finally {
            if (opened == null && lock != null) {
                release(lock);
            }
        }
    }

    /** Returns the cluster, group and node that the folder belongs to. */
    public StorageIdentity identity() {
        return identity;
    }

    /**
     * Records the cluster's format level, so that versions that don't know it refuse the folder instead of misreading
     * it. Failures are ignored: the old file is still correct, and the raft actor calls this again at each greeting.
     */
    public void recordFormatLevel(int formatLevel) {
        StorageIdentity updated = identity.withFormatLevel(formatLevel);
        if (!updated.equals(identity)) {
            identity = write(updated) ? updated : identity;
            historyStore.follow(identity);
        }
    }

    private boolean write(StorageIdentity updated) {
        try {
            updated.write(disk);
            return true;
        } catch (IOException full) {
            return false;
        }
    }

    /** Returns whether a {@link RedoLog} may sync the entries, which older releases would overlook. Thread-safe. */
    public boolean allowsRedoLog() {
        return syncs && !identity.rules().isBelowFloor();
    }

    /** Records durably that the folder is not complete without a redo log. Nothing may truncate the log meanwhile. */
    public void mark(RedoMark mark) throws IOException {
        mark.write(disk, identity.storageId());
    }

    /** Removes that mark durably. The log must have synced itself. */
    public void unmark() throws IOException {
        RedoMark.remove(disk);
    }

    /** Looks whether the newest segment still has its name, as its own sync does. Any thread may call this. */
    public void checkNewestSegment() {
        guard().ifPresent(GuardedDisk::checkNewestSegment);
    }

    /** Returns a redo log that a start has set aside beside this main group's folder, if any. Looks at the disk. */
    public Optional<String> keptRedoLog() {
        String redo = RedoLog.folderOf(identity.group());
        Optional<Disk> beside = disk.beside(redo);
        try {
            return (beside.isPresent() ? beside.get().list("") : List.<String>of())
                    .stream().filter(RedoReplay::isKept).findFirst().map(file -> redo + "/" + file);
        } catch (IOException e) {
            throw new StorageException("cannot list the folder " + redo, e);
        }
    }

    /** Returns the mark that the folder had when it was opened. */
    public PurgeMark purgeMark() {
        return purgeMark;
    }

    /** One thread at a time may call this. */
    public void save(PurgeMark mark) {
        mark.write(disk, identity.storageId());
    }

    /** Returns the store for term and vote. */
    public HardStateStore hardStateStore() {
        return hardStateStore;
    }

    /** Returns the store for the history that the log belongs to. */
    public HistoryStore historyStore() {
        return historyStore;
    }

    public SegmentedLog log() {
        return log;
    }

    /** Returns the snapshots, which replace the compacted part of the log (§7). */
    public SnapshotStore snapshots() {
        return snapshots;
    }

    /**
     * Returns the newest intact snapshot at the time of opening. The state machine begins with it, and the log
     * continues it.
     */
    public Optional<SnapshotFile> snapshot() {
        return snapshot;
    }

    /**
     * Returns a lower bound for how long this process has held the lock, so that no other process has granted anything
     * for this folder.
     */
    public Duration held() {
        return lock.held();
    }

    /** Reads the files that a backup needs beside the snapshot and the log. */
    public ReplayFiles replayFiles() {
        return ReplayFiles.of(disk);
    }

    /** Returns the guard of the folder; empty for a folder that is not in the file system. */
    public Optional<GuardedDisk> guard() {
        return disk instanceof GuardedDisk guarded ? Optional.of(guarded) : Optional.empty();
    }

    /** Returns which file the folder has lost since it was opened, as far as is known. Does not use the disk. */
    public Optional<String> loss() {
        return disk instanceof GuardedDisk guarded ? guarded.loss() : Optional.empty();
    }

    /** Returns whether the folder is still there to take a term or a vote. Looks at the disk. */
    public boolean takesBallot() {
        return !(disk instanceof GuardedDisk guarded && guarded.isLostFor(HardStateStore.FILE));
    }

    /**
     * Returns whether this is a failure of files, and the folder is lost. The server must outlive such a failure,
     * because it may hold the only copy of the data. Looks at the disk.
     */
    public boolean isDueToLoss(Throwable failure) {
        boolean ofFiles = failure instanceof StorageException
                || failure instanceof CorruptionException
                || failure instanceof UncheckedIOException;
        return ofFiles && guard().filter(GuardedDisk::checkAll).isPresent();
    }

    /** Returns whether the folder was empty. */
    public boolean fresh() {
        return fresh;
    }

    /**
     * Returns what was cut off the end of the log, or which snapshot is damaged, if any. The caller should log it as a
     * warning.
     */
    public Optional<String> warning() {
        return tornTail.map(TornTail::toString).or(() -> damagedSnapshot);
    }

    /**
     * Returns a description of the damaged snapshot that was skipped, if any. Skipping it is safe because the log still
     * has its entries.
     */
    public Optional<String> damagedSnapshot() {
        return damagedSnapshot;
    }

    /** Returns the torn tail that was cut off the log, if there was one. */
    public Optional<TornTail> tornTail() {
        return tornTail;
    }

    /**
     * Returns the index up to which the log was known to be synced before recovery. Damage up to there would have been
     * corruption.
     */
    public long syncedThrough() {
        return syncedThrough;
    }

    /** Returns whether recovery finished a truncation that a crash had interrupted. */
    public boolean finishedTruncation() {
        return finishedTruncation;
    }

    /** Returns whether recovery completed the log from the node's redo log. */
    public boolean replayed() {
        return replayed;
    }

    /** Describes the committed entries that {@link #openAcceptingLoss} has found missing, if any. */
    public Optional<String> acceptedLoss() {
        return acceptedLoss;
    }

    /** Describes the recovered data in one line. */
    public String report() {
        long entries = log.last().index() + 1 - log.firstIndex();
        String found = fresh ? "a new folder" : entries + " entries up to " + log.last();
        String behind = snapshot.map(
                        file -> ", snapshot up to " + file.snapshot().last())
                .orElse("");
        return found + behind + ", " + log.segments().size() + " segments, term "
                + hardStateStore.current().currentTerm() + ", in " + folder;
    }

    /** Closes all files and unlocks the folder. */
    @Override
    public void close() {
        try {
            log.close();
        } catch (IOException e) {
            throw new StorageException("cannot close the log", e);
        } finally {
            release(lock);
        }
    }

    /**
     * Creates the files of an empty folder, the identity last. A folder without an identity was never used for a vote
     * or an acknowledgement, so files that a crash left of an earlier attempt are created again.
     */
    private static void createFiles(Disk disk, StorageOptions options) throws IOException {
        if (disk.exists(HardStateStore.FILE) && !HardStateStore.read(disk).equals(HardState.BLANK)) {
            throw new CorruptionException(StorageIdentity.FILE, 0, "the file is missing, but the ballot is not blank");
        }
        if (HistoryStore.committedIn(disk).index() > 0) {
            throw new CorruptionException(
                    StorageIdentity.FILE, 0, "the file is missing, but the file history records committed entries");
        }
        for (String segment : Segment.names(disk)) {
            if (!disk.exists(HardStateStore.FILE)) {
                throw new CorruptionException(
                        StorageIdentity.FILE, 0, "the file is missing, but " + segment + " is there");
            }
            disk.delete(segment);
        }
        HardStateStore.create(disk);
        HistoryStore.create(disk);
        long storageId = options.newStorageId().getAsLong();
        disk.forceDir("");
        SegmentPool.Spare first = SegmentPool.preallocate(disk, options.segmentBytes());
        new Truncation.LogReset(EntryId.NONE, options.segmentBytes())
                .begin(disk, storageId, first)
                .close();
        StorageIdentity.of(options, storageId).write(disk);
    }

    /** Returns the index of the newest snapshot if that has files of the store and is intact itself, otherwise 0. */
    private static long coveredByFiles(SnapshotStore snapshots) throws IOException {
        if (snapshots.pool().isEmpty() || snapshots.ids().isEmpty()) {
            return 0;
        }
        try {
            SnapshotFile newest = snapshots.verified(snapshots.ids().get(0));
            return newest.files().isEmpty() ? 0 : newest.snapshot().last().index();
        } catch (CorruptionException reportedLater) {
            return 0;
        }
    }

    private static void release(Disk.Lock lock) {
        try {
            lock.close();
        } catch (IOException e) {
            throw new IllegalStateException("cannot unlock the data folder", e);
        }
    }

    /** Finds the newest intact snapshot, and makes the log continue it (§7). */
    private static final class SnapshotRecovery {
        private final SnapshotStore snapshots;
        private final SegmentedLog log;

        /** The damaged snapshots whose last entry is in the log, newest first. */
        private final Map<EntryId, CorruptionException> skipped = new LinkedHashMap<>();

        SnapshotRecovery(SnapshotStore snapshots, SegmentedLog log) {
            this.snapshots = snapshots;
            this.log = log;
        }

        Optional<String> warning() {
            return skipped.values().stream()
                    .findFirst()
                    .map(damage -> "skips a damaged snapshot: " + damage.getMessage());
        }

        /**
         * Returns the newest intact snapshot. Skips a damaged one if the log still has its entries; the state then
         * begins with an older snapshot or with the first entry.
         *
         * @throws CorruptionException when entries between the snapshot and the log are missing, or a damaged snapshot
         *     covers entries that the log no longer has
         */
        Optional<SnapshotFile> find() throws IOException {
            snapshots.clean();
            for (EntryId last : snapshots.ids()) {
                Optional<SnapshotFile> sound = verified(last);
                if (sound.isPresent()) {
                    alignLog(last);
                    return sound;
                }
            }
            beginAfter(EntryId.NONE);
            return Optional.empty();
        }

        /**
         * Resets the log to begin after the snapshot, if the log does not have the snapshot's last entry. The log then
         * ends before that entry or has a conflicting one, because the server crashed after it installed the snapshot
         * and before it reset the log.
         */
        private void alignLog(EntryId last) throws IOException {
            beginAfter(last);
            if (!holds(last)) {
                log.restart(log.epoch() + 1, last);
            }
        }

        private Optional<SnapshotFile> verified(EntryId last) throws IOException {
            try {
                return Optional.of(snapshots.verified(last));
            } catch (CorruptionException damage) {
                if (!holds(last)) {
                    throw skipped.values().stream().findFirst().orElse(damage); // a newer one would have been enough
                }
                skipped.put(last, damage);
                return Optional.empty();
            }
        }

        private boolean holds(EntryId id) {
            return log.terms().covers(id.index()) && log.terms().termAt(id.index()) == id.term();
        }

        /**
         * Checks that the log reaches back to this entry, and then sets the damaged snapshots aside. If the log does
         * not, it throws the exception of the newest damaged snapshot, which would have filled the gap.
         */
        private void beginAfter(EntryId last) throws IOException {
            if (log.base().index() > last.index()) {
                String reason = "the entries between " + last + " and " + log.base() + " are missing";
                throw skipped.values().stream()
                        .findFirst()
                        .orElseGet(() -> new CorruptionException(Segment.name(log.firstIndex()), 0, reason));
            }
            for (EntryId damaged : skipped.keySet()) {
                snapshots.setAside(damaged);
            }
        }
    }
}
