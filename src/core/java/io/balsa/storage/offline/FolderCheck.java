package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Snapshot;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.HardState;
import io.balsa.storage.HardStateStore;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotPart;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.StoreFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks a data folder with the same code as a server start, but does not change it. Holds the folder's lock until it
 * is closed.
 */
@InternalApi
public final class FolderCheck implements AutoCloseable {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int SMALLEST_SEGMENT = 4 << 10;

    private final String folder;
    private final Storage storage;

    /** The size of the log, every entry of which was read and decoded. */
    public record Contents(long entries, long bytes) {}

    private FolderCheck(String folder, Storage storage) {
        this.folder = folder;
        this.storage = storage;
    }

    /**
     * Reads and checks what a start would. {@link #contents} and {@link #storeFiles} check the rest.
     *
     * @throws FolderRefusedException when it is not a data folder, is in use, or was written by a newer version
     * @throws CorruptionException when data that was known to be synced is missing or damaged
     * @throws StorageException when the disk failed
     */
    public static FolderCheck of(Disk folder) {
        return of(folder, Storage::open);
    }

    /** Reads and checks what a forced recovery would, which accepts a log that lacks committed entries. */
    public static FolderCheck beforeRecovery(Disk folder) {
        return of(folder, Storage::openAcceptingLoss);
    }

    private static FolderCheck of(Disk folder, BiFunction<Disk, StorageOptions, Storage> open) {
        try {
            return new FolderCheck(folder.toString(), open.apply(new CopyOnWriteDisk(folder), options(folder)));
        } catch (IOException e) {
            throw new StorageException("cannot read the data folder " + folder, e);
        }
    }

    /**
     * Opens the folder for changes, like a server start: finishes an interrupted truncation and cuts a torn tail.
     *
     * @throws FolderRefusedException as {@link #of}
     * @throws CorruptionException as {@link #of}; nothing was changed then
     * @throws StorageException when the disk failed
     */
    public static Storage open(Disk folder) {
        try {
            return Storage.open(folder, options(folder));
        } catch (IOException e) {
            throw new StorageException("cannot open the data folder " + folder, e);
        }
    }

    /** Returns options that match the folder, whatever server it belongs to. */
    private static StorageOptions options(Disk folder) throws IOException {
        if (!folder.exists(StorageIdentity.FILE)) {
            return unfinished(folder);
        }
        StorageIdentity identity = StorageIdentity.read(folder);
        int segment = segmentBytes(folder);
        return new StorageOptions(
                identity.clusterId(),
                identity.group(),
                identity.nodeId(),
                true,
                segment,
                Long.MAX_VALUE,
                identity::storageId);
    }

    /**
     * Returns the size of the first segment. If there is none, any size will do: opening the log reports that it is
     * missing.
     */
    private static int segmentBytes(Disk folder) throws IOException {
        Optional<String> first = folder.list("log").stream()
                .filter(name -> name.endsWith(".log"))
                .findFirst();
        if (first.isEmpty()) {
            return PAGE_BYTES;
        }
        try (Disk.File segment = folder.open("log/" + first.get())) {
            return (int) Math.max(SMALLEST_SEGMENT, Math.min(segment.size(), Integer.MAX_VALUE));
        }
    }

    /**
     * Returns options for a folder without an identity. Its creation was interrupted, unless it has no other files of a
     * server either.
     */
    private static StorageOptions unfinished(Disk folder) throws IOException {
        if (!folder.exists(HardStateStore.FILE) && folder.list("log").isEmpty()) {
            throw new FolderRefusedException(folder + " is no data folder: it has no " + StorageIdentity.FILE);
        }
        return new StorageOptions("", "", NodeId.of("unknown"), true, PAGE_BYTES, 0, () -> 0);
    }

    public StorageIdentity identity() {
        return storage.identity();
    }

    /**
     * @throws FolderRefusedException unless the folder is this server's
     */
    public void requireOwner(StorageOptions options) {
        storage.identity().checkBelongsTo(options);
    }

    public HardState hardState() {
        return storage.hardStateStore().current();
    }

    public History history() {
        return storage.historyStore().current().history();
    }

    /** Returns the highest index that the folder knows as committed. Later entries may be committed too. */
    public long knownCommitted() {
        long inSnapshot = snapshot().map(found -> found.last().index()).orElse(0L);
        long saved = storage.historyStore().current().committed().index();
        return acceptedLoss().isPresent() ? last().index() : Math.max(saved, inSnapshot);
    }

    /** See {@link Storage#acceptedLoss}. */
    public Optional<String> acceptedLoss() {
        return storage.acceptedLoss();
    }

    public long firstIndex() {
        return storage.log().firstIndex();
    }

    public EntryId last() {
        return storage.log().last();
    }

    /**
     * Returns the newest configuration in the log or the snapshot, with the index of its entry. It need not be
     * committed.
     */
    public Optional<Map.Entry<Long, Configuration>> configuration() {
        return Optional.ofNullable(storage.log().configurations().lastEntry())
                .or(() ->
                        snapshot().map(found -> Map.entry(found.configuration().index(), found.members())));
    }

    /** Returns the configurations that a start applies: that of the snapshot, and all later ones. */
    public Stream<Configuration> replayedConfigurations() {
        long start = snapshot().map(found -> found.last().index()).orElse(0L);
        return Stream.concat(
                snapshot().map(Snapshot::members).stream(),
                storage.log().configurations().tailMap(start, false).values().stream());
    }

    /** Passes the state machines' part of the snapshot to a reader, if there is a snapshot. */
    public void readMachines(SnapshotPart.Reader reader) {
        try {
            if (snapshot().isPresent()) {
                storage.snapshots()
                        .restore(
                                snapshot().get().last(),
                                sessions -> sessions.transferTo(OutputStream.nullOutputStream()),
                                reader);
            }
        } catch (IOException e) {
            throw new StorageException("cannot read the snapshot", e);
        }
    }

    /** Returns the newest intact snapshot, every byte of which was checked. */
    public Optional<Snapshot> snapshot() {
        return storage.snapshot().map(SnapshotFile::snapshot);
    }

    /**
     * Reads the files of the store that the snapshot lists, and returns them.
     *
     * @throws CorruptionException when one is missing or damaged
     */
    public List<StoreFile> storeFiles() {
        List<StoreFile> files = storage.snapshot().map(SnapshotFile::files).orElse(List.of());
        try {
            for (StoreFile file : files) {
                storage.snapshots().pool().check(file);
            }
        } catch (IOException e) {
            throw new StorageException("cannot read the files of the snapshot", e);
        }
        return files;
    }

    /** Returns the damaged snapshot that a start would skip: see {@link Storage#damagedSnapshot}. */
    public Optional<String> damagedSnapshot() {
        return storage.damagedSnapshot();
    }

    /** Returns the snapshot that replaces the compacted entries; empty when the log has all entries. */
    private Optional<Snapshot> compaction() {
        return snapshot().filter(found -> firstIndex() > 1);
    }

    /** See {@link Storage#syncedThrough}. */
    public long syncedThrough() {
        return storage.syncedThrough();
    }

    /** Returns the torn tail that a start would cut off. */
    public Optional<Storage.TornTail> tornTail() {
        return storage.tornTail();
    }

    /** Returns whether a crash interrupted a truncation, which a start would finish. */
    public boolean finishesTruncation() {
        return storage.finishedTruncation();
    }

    /** Returns whether the folder depends on the node's redo log, from which a start would complete it. */
    public boolean replaysRedoLog() {
        return storage.replayed();
    }

    /**
     * Reads and decodes all entries.
     *
     * @throws CorruptionException when an entry has a valid checksum but cannot be decoded
     */
    public Contents contents() {
        long entries = 0;
        long bytes = 0;
        for (long next = firstIndex(); next <= last().index(); ) {
            Entries block = block(next, last().index());
            decode(block, entry -> {});
            entries += block.count();
            bytes += block.bytes();
            next = block.last().index() + 1;
        }
        return new Contents(entries, bytes);
    }

    /**
     * Passes the entries between two indexes, both included, to {@code action}. Indexes outside the log are ignored.
     *
     * @throws CorruptionException when an entry has a valid checksum but cannot be decoded
     */
    public void forEach(long from, long to, Consumer<LogEntry> action) {
        long end = Math.min(to, last().index());
        for (long next = Math.max(from, firstIndex()); next <= end; ) {
            Entries block = block(next, end);
            decode(block, action);
            next = block.last().index() + 1;
        }
    }

    /** Returns the bytes of a backup of this folder. */
    public BackupStream backup() {
        EntryId base = compaction().map(Snapshot::last).orElse(EntryId.NONE);
        BackupHead head = new BackupHead(
                identity().clusterId(),
                identity().group(),
                identity().nodeId(),
                hardState().currentTerm(),
                base,
                last(),
                storage.replayFiles(),
                history().bindingId());
        return new BackupStream(
                head, storage.snapshots().openNewest(base.index()), Optional.empty(), storage.log(), PAGE_BYTES);
    }

    private Entries block(long from, long to) {
        return storage.log().read(from, to, PAGE_BYTES);
    }

    private static void decode(Entries block, Consumer<LogEntry> action) {
        try {
            block.forEach(action);
        } catch (CorruptEntryException e) {
            throw new CorruptionException(
                    "log", 0, "of the entries " + block + " one cannot be decoded: " + e.getMessage());
        }
    }

    /** Returns the folder's name. */
    @Override
    public String toString() {
        return folder;
    }

    @Override
    public void close() {
        storage.close();
    }
}
