package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The snapshots of a data folder (§7). Any thread may use it, but only one snapshot may be written at a time, and only
 * one received.
 *
 * <p>A snapshot is valid from the moment its final name is durable. {@link #publish} and {@link #accept} give it that
 * name, after all its bytes are synced.
 */
@InternalApi
public final class SnapshotStore {
    private static final String OWN = SnapshotFile.FOLDER + "/own.draft";
    static final String RECEIVED = SnapshotFile.FOLDER + "/received.draft";

    private final Disk disk;
    private final String clusterId;
    private final String group;
    private final FilePool pool;
    private final SnapshotRetention retention;
    private final SnapshotCheck check = new SnapshotCheck(this);
    private volatile Consumer<CorruptionException> onDamage = damage -> {};

    public SnapshotStore(Disk disk, String clusterId, String group) {
        this.disk = disk;
        this.clusterId = clusterId;
        this.group = group;
        this.pool = new FilePool(disk);
        this.retention = new SnapshotRetention(disk, pool);
    }

    /**
     * A part of a snapshot's file.
     *
     * @param isLast whether the file ends with it
     */
    public record Chunk(byte[] bytes, boolean isLast) {}

    /** A draft that has all but the list of its files, which another thread may add by {@link #finish}. */
    public static final class Unfinished {
        private final SnapshotDraft bytes;
        private final long sessions;
        private final long machine;

        private Unfinished(SnapshotDraft bytes, long sessions, long machine) {
            this.bytes = bytes;
            this.sessions = sessions;
            this.machine = machine;
        }
    }

    /** Returns the files that snapshots share. */
    public FilePool pool() {
        return pool;
    }

    public CoveredEntries coveredEntries() {
        return new CoveredEntries(disk);
    }

    /** Sets the listener that is called, on any thread, for each {@link #report}. */
    public void onDamage(Consumer<CorruptionException> listener) {
        onDamage = listener;
    }

    /** Reports damage that a new snapshot repairs. The pool has reported its own files already. */
    public void report(CorruptionException damage) {
        if (!damage.isOfStore()) {
            onDamage.accept(damage);
        }
    }

    private interface DiskOperation<T> {
        T run() throws IOException;
    }

    /** Deletes drafts that a crash left behind, and makes the names of all snapshots durable. */
    public synchronized void clean() throws IOException {
        if (disk.list(SnapshotFile.FOLDER).isEmpty()) {
            return;
        }
        for (String draft : List.of(OWN, RECEIVED)) {
            if (disk.exists(draft)) {
                disk.delete(draft);
            }
        }
        disk.forceDir(SnapshotFile.FOLDER);
    }

    /** Returns the last included entries of all snapshots, newest first. Uses only the names of the files. */
    public synchronized List<EntryId> ids() throws IOException {
        List<EntryId> ids = new ArrayList<>();
        for (String plain : disk.list(SnapshotFile.FOLDER)) {
            SnapshotFile.entryIdOf(plain).ifPresent(ids::add);
        }
        ids.sort(Comparator.comparingLong(EntryId::index)
                .thenComparingLong(EntryId::term)
                .reversed());
        return ids;
    }

    /**
     * Reads and checks a whole snapshot.
     *
     * @throws CorruptionException when it is damaged
     * @throws FolderRefusedException when it belongs to another cluster or group, or a newer version wrote it
     */
    public synchronized SnapshotFile verified(EntryId last) throws IOException {
        return verified(SnapshotFile.name(last), last);
    }

    /** Renames a damaged snapshot so that it is no longer used. The file stays for inspection. */
    public synchronized void setAside(EntryId last) throws IOException {
        disk.rename(SnapshotFile.name(last), SnapshotFile.name(last) + ".damaged");
        disk.forceDir(SnapshotFile.FOLDER);
    }

    /**
     * Returns descriptions of the snapshots, newest first. Leaves out those with a damaged header or end.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized List<SnapshotFile> list() {
        return attempt("list the snapshots", () -> {
            List<SnapshotFile> files = new ArrayList<>();
            for (EntryId last : ids()) {
                describe(last).ifPresent(files::add);
            }
            return files;
        });
    }

    /**
     * Writes a snapshot as a draft, piece by piece. It is synced on return, but not valid before {@link #publish}.
     *
     * @throws StorageFullException when there is no room; the draft has then been deleted
     * @throws StorageException when the disk failed
     */
    public void write(Snapshot snapshot, SnapshotPart sessions, SnapshotPart machine) throws StorageFullException {
        finish(begin(snapshot, sessions, machine, false), List.of());
    }

    /**
     * Does the first half of {@link #write}, and fails like it.
     *
     * @param withFiles whether {@link #finish} will get any
     */
    public Unfinished begin(Snapshot snapshot, SnapshotPart sessions, SnapshotPart machine, boolean withFiles)
            throws StorageFullException {
        try (Disk.File file = disk.open(OWN)) {
            file.truncate(0);
            SnapshotDraft draft = new SnapshotDraft(disk, file);
            draft.write(new SnapshotHeader(clusterId, group, snapshot, withFiles).encode());
            long head = draft.length();
            sessions.write(draft);
            long sessionsEnd = draft.length();
            machine.write(draft);
            return new Unfinished(draft, sessionsEnd - head, draft.length() - sessionsEnd);
        } catch (IOException | UncheckedIOException e) {
            throw discardIfFull(e);
        }
    }

    /**
     * Does the second half of {@link #write}, and fails like it.
     *
     * @param files that are in the {@link #pool}
     */
    public void finish(Unfinished draft, List<StoreFile> files) throws StorageFullException {
        try (Disk.File file = disk.open(OWN)) {
            draft.bytes.moveTo(file);
            if (!files.isEmpty()) {
                pool.force();
                draft.bytes.write(StoreFile.encode(files));
            }
            ByteBuffer end = ByteBuffer.allocate(SnapshotFile.END - Integer.BYTES);
            draft.bytes.write(end.putLong(draft.sessions).putLong(draft.machine).array());
            draft.bytes.seal();
        } catch (IOException e) {
            throw discardIfFull(e);
        }
    }

    /**
     * Makes the draft a valid snapshot, which is durable on return. Deletes old snapshots.
     *
     * @param keep number of newest snapshots to keep, at least one
     * @throws StorageException when the disk failed
     */
    public synchronized SnapshotFile publish(EntryId last, int keep) {
        return attempt("publish a snapshot", () -> {
            retention.passed(last.index());
            SnapshotFile published = publishDraft(OWN, last, keep);
            pool.endDraft();
            return published;
        });
    }

    /**
     * Deletes the draft that was written last.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized void discard() {
        attempt("discard a snapshot", () -> {
            if (disk.exists(OWN)) {
                disk.delete(OWN);
            }
            pool.endDraft();
            sweep();
            return OWN;
        });
    }

    /**
     * Starts receiving a snapshot. Discards what was received of another one, except the files that both have.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized IncomingSnapshot receive(EntryId last) {
        retention.receiving(last);
        IncomingFiles files = new IncomingFiles(disk, pool, list -> expect(last, list));
        return attempt("receive a snapshot", () -> new IncomingSnapshot(disk, RECEIVED, last, files));
    }

    private synchronized void expect(EntryId last, List<StoreFile> files) throws IOException {
        retention.expect(last, files);
        sweep();
    }

    /**
     * Checks a completely received snapshot and makes it valid, which is durable on return. Deletes old snapshots.
     *
     * @param keep number of newest snapshots to keep, at least one
     * @throws CorruptionException when it is damaged or belongs to another cluster; it has then been deleted
     * @throws StorageException when the disk failed
     */
    public synchronized SnapshotFile accept(IncomingSnapshot incoming, int keep) {
        return attempt("accept a snapshot", () -> {
            incoming.force();
            try {
                pool.requireFiles(verified(incoming.draft(), incoming.last()), incoming.files());
            } catch (CorruptionException | FolderRefusedException e) {
                disk.delete(incoming.draft());
                throw new CorruptionException(incoming.draft(), 0, e.getMessage());
            }
            return publishDraft(incoming.draft(), incoming.last(), keep);
        });
    }

    /**
     * Deletes what was received so far, except the files of the store.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized void abandon(IncomingSnapshot incoming) {
        attempt("abandon a snapshot", () -> {
            incoming.close();
            if (disk.exists(incoming.draft())) {
                disk.delete(incoming.draft());
            }
            return incoming;
        });
    }

    /**
     * Returns a chunk of a snapshot for a follower: of its file, or of its {@link PackedSnapshot}. It is empty after
     * the end. The snapshot stays on disk even when newer ones exist, so that a slow follower can receive all of it.
     * Only one thread may call this.
     *
     * @return nothing when the snapshot was deleted, or it or one of its files is damaged
     * @throws StorageException when the disk failed
     */
    public Optional<Chunk> chunk(EntryId last, long offset, int maxBytes) {
        try {
            return attempt("read a snapshot", () -> readChunk(last, offset, maxBytes));
        } catch (CorruptionException damage) {
            report(damage);
            return Optional.empty();
        }
    }

    private Optional<Chunk> readChunk(EntryId last, long offset, int maxBytes) throws IOException {
        Optional<OpenSnapshot> found = openToSend(last);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (OpenSnapshot snapshot = found.get()) {
            return snapshot.chunk(offset, maxBytes);
        }
    }

    private synchronized Optional<OpenSnapshot> openToSend(EntryId last) throws IOException {
        if (!disk.exists(SnapshotFile.name(last))) {
            return Optional.empty();
        }
        Optional<SnapshotFile> known = retention.beingSent(last);
        SnapshotFile file = known.isPresent() ? known.get() : SnapshotFile.describe(disk, SnapshotFile.name(last));
        return Optional.of(open(file, retention.send(file)));
    }

    private OpenSnapshot open(SnapshotFile file, PackedSnapshot packed) throws IOException {
        OpenSnapshot opened = new OpenSnapshot(file, disk.open(file.name()), packed, () -> closed(file));
        retention.opened(file);
        return opened;
    }

    private synchronized void closed(SnapshotFile file) {
        retention.closed(file);
    }

    /**
     * Opens the newest snapshot up to an index whose header and end are intact. The caller must close it.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized Optional<OpenSnapshot> openNewest(long upTo) {
        return list().stream()
                .filter(file -> file.snapshot().last().index() <= upTo)
                .findFirst()
                .map(file -> attempt("open a snapshot", () -> open(file, new PackedSnapshot(pool, file.files()))));
    }

    /**
     * Restores the whole state from a verified snapshot.
     *
     * @return the size of the snapshot in bytes
     * @throws IOException when a reader rejects its part
     */
    public long restore(EntryId last, SnapshotPart.Reader sessions, SnapshotPart.Reader machine) throws IOException {
        SnapshotFile file = SnapshotFile.describe(disk, SnapshotFile.name(last));
        file.read(disk, sessions, machine);
        return file.bytes();
    }

    /**
     * Returns the files of the store that a verified snapshot has. They stay until {@link #restored}.
     *
     * @throws StorageException when the disk failed
     */
    public List<StoreFile> filesOf(EntryId last) {
        return attempt(
                "read a snapshot",
                () -> SnapshotFile.describe(disk, SnapshotFile.name(last)).files());
    }

    /**
     * The applier has restored a snapshot, and needs no older one. Deletes files that no snapshot has.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized void restored(EntryId last) {
        attempt("delete old snapshots", () -> {
            retention.passed(last.index());
            if (!pool.isEmpty()) {
                deleteObsolete(last, 1);
            }
            return last;
        });
    }

    /**
     * Deletes snapshots that were kept for followers that no longer read them. Call it at intervals.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized void expireTransfers() {
        if (retention.hasTransfers()) {
            attempt("delete old snapshots", () -> {
                deleteObsolete(EntryId.NONE, 1);
                return retention;
            });
        }
    }

    public SnapshotCheck check() {
        return check;
    }

    /**
     * Deletes all snapshots but this one, with their files, even if a follower is reading them. This one is checked
     * first, because it will be the only copy of the state.
     *
     * @return why other snapshots or their files are left, for operators
     */
    public Optional<String> keepOnly(EntryId last) {
        return check.betweenFiles(() -> deleteAllBut(last));
    }

    private synchronized Optional<String> deleteAllBut(EntryId last) {
        try {
            return retention.isNewest(last, ids())
                    ? retention.keepOnly(verified(last))
                    : Optional.of("it is receiving a snapshot; try again when it has caught up");
        } catch (StorageFullException refused) {
            return Optional.of(refused.getMessage());
        } catch (IOException e) {
            throw new StorageException("cannot delete old snapshots", e);
        } catch (CorruptionException damage) {
            report(damage);
            return Optional.of("its new snapshot is damaged; check its disk: " + damage.getMessage());
        }
    }

    private SnapshotFile verified(String name, EntryId last) throws IOException {
        SnapshotFile file = SnapshotFile.describe(disk, name);
        SnapshotHeader header = SnapshotFile.header(disk, name);
        if (!header.clusterId().equals(clusterId) || !header.group().equals(group)) {
            throw new FolderRefusedException(
                    name + " belongs to cluster \"" + header.clusterId() + "\" group \"" + header.group() + "\"");
        }
        if (!file.snapshot().last().equals(last)) {
            String found = "this is the snapshot up to " + file.snapshot().last();
            throw new CorruptionException(name, 0, found + ", not up to " + last);
        }
        file.verify(disk);
        return file;
    }

    private Optional<SnapshotFile> describe(EntryId last) throws IOException {
        try {
            return Optional.of(SnapshotFile.describe(disk, SnapshotFile.name(last)));
        } catch (CorruptionException damaged) {
            if (ids().indexOf(last) == 0) {
                report(damaged); // a start needs no older one
            }
            return Optional.empty();
        }
    }

    /**
     * Deletes the draft if the disk is full; the state machine may have wrapped that exception. Any other failure
     * becomes a {@link StorageException}.
     */
    private StorageFullException discardIfFull(Exception failure) {
        Throwable cause = failure instanceof UncheckedIOException ? failure.getCause() : failure;
        if (cause instanceof StorageFullException full) {
            discard();
            return full;
        }
        throw new StorageException("cannot write a snapshot", cause);
    }

    private SnapshotFile publishDraft(String draft, EntryId last, int keep) throws IOException {
        disk.rename(draft, SnapshotFile.name(last));
        disk.forceDir(SnapshotFile.FOLDER);
        retention.replaced(last);
        deleteObsolete(last, keep);
        return SnapshotFile.describe(disk, SnapshotFile.name(last));
    }

    private void deleteObsolete(EntryId added, int keep) throws IOException {
        for (EntryId one : retention.obsolete(ids(), added, keep)) {
            disk.delete(SnapshotFile.name(one));
            disk.forceDir(SnapshotFile.FOLDER);
        }
        sweep();
    }

    /**
     * Deletes the files of the pool that no snapshot needs. It deletes nothing while a snapshot is damaged, because it
     * cannot know which files that one needs.
     */
    private void sweep() throws IOException {
        if (pool.isEmpty()) {
            return;
        }
        List<SnapshotFile> valid = list();
        if (valid.size() == ids().size()) {
            retention.sweep(valid);
        }
    }

    private static <T> T attempt(String what, DiskOperation<T> operation) {
        try {
            return operation.run();
        } catch (IOException e) {
            throw new StorageException("cannot " + what, e);
        }
    }
}
