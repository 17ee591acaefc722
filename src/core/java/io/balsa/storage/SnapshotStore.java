package io.balsa.storage;

import io.balsa.model.EntryId;
import io.balsa.model.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The snapshots of a data folder (§7). Any thread may use it, but only one snapshot may be written at a time, and only
 * one received.
 *
 * <p>A snapshot is valid from the moment its final name is durable. {@link #publish} and {@link #accept} give it that
 * name, after all its bytes are synced.
 */
public final class SnapshotStore {
    private static final String OWN = SnapshotFile.FOLDER + "/own.draft";
    private static final String RECEIVED = SnapshotFile.FOLDER + "/received.draft";

    private final Disk disk;
    private final String clusterId;
    private final String group;
    private EntryId sent = EntryId.NONE;

    public SnapshotStore(Disk disk, String clusterId, String group) {
        this.disk = disk;
        this.clusterId = clusterId;
        this.group = group;
    }

    /**
     * A part of a snapshot's file.
     *
     * @param isLast whether the file ends with it
     */
    public record Chunk(byte[] bytes, boolean isLast) {}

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
        try {
            writeDraft(snapshot, sessions, machine);
        } catch (IOException | UncheckedIOException e) {
            handleFailure(e);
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
            publishDraft(OWN, last, keep);
            return SnapshotFile.describe(disk, SnapshotFile.name(last));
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
            return OWN;
        });
    }

    /**
     * Starts receiving a snapshot. Discards what was received of another one.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized IncomingSnapshot receive(EntryId last) {
        return attempt("receive a snapshot", () -> new IncomingSnapshot(disk, RECEIVED, last));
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
                verified(incoming.draft(), incoming.last());
            } catch (CorruptionException | FolderRefusedException e) {
                disk.delete(incoming.draft());
                throw new CorruptionException(incoming.draft(), 0, e.getMessage());
            }
            publishDraft(incoming.draft(), incoming.last(), keep);
            return SnapshotFile.describe(disk, SnapshotFile.name(incoming.last()));
        });
    }

    /**
     * Deletes what was received so far.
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
     * Returns a chunk of a snapshot's file, which is sent to a follower unchanged. It is empty after the end of the
     * file. The snapshot of the last call stays on disk even when newer ones exist, so that a slow follower can receive
     * all of it.
     *
     * @return nothing when the snapshot was deleted
     * @throws StorageException when the disk failed
     */
    public synchronized Optional<Chunk> chunk(EntryId last, long offset, int maxBytes) {
        String name = SnapshotFile.name(last);
        return attempt("read a snapshot", () -> {
            if (!disk.exists(name)) {
                return Optional.empty();
            }
            sent = last;
            try (Disk.File file = disk.open(name)) {
                long left = Math.max(0, file.size() - offset);
                ByteBuffer chunk = SnapshotFile.read(file, offset, (int) Math.min(maxBytes, left));
                return Optional.of(new Chunk(chunk.array(), left <= maxBytes));
            }
        });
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
                .map(file -> attempt("open a snapshot", () -> new OpenSnapshot(file, disk.open(file.name()))));
    }

    /**
     * Replaces a snapshot of another cluster by a copy that belongs to this cluster; durable on return.
     *
     * @param foreign a verified snapshot in this folder
     * @throws StorageFullException when there is no room
     * @throws StorageException when the disk failed
     */
    public void adopt(SnapshotFile foreign) throws StorageFullException {
        write(foreign.snapshot(), foreign.sessionsOn(disk), foreign.machineOn(disk));
        publish(foreign.snapshot().last(), 1);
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
            return Optional.empty();
        }
    }

    private void writeDraft(Snapshot snapshot, SnapshotPart sessions, SnapshotPart machine) throws IOException {
        try (Disk.File file = disk.open(OWN)) {
            file.truncate(0);
            SnapshotDraft snapshotDraft = new SnapshotDraft(disk, file);
            snapshotDraft.write(new SnapshotHeader(clusterId, group, snapshot).encode());
            long head = snapshotDraft.length();
            sessions.write(snapshotDraft);
            long sessionsEnd = snapshotDraft.length();
            machine.write(snapshotDraft);
            ByteBuffer end = ByteBuffer.allocate(SnapshotFile.END - Integer.BYTES);
            end.putLong(sessionsEnd - head).putLong(snapshotDraft.length() - sessionsEnd);
            snapshotDraft.write(end.array());
            snapshotDraft.seal();
        }
    }

    /**
     * Deletes the draft if the disk is full; the state machine may have wrapped that exception. Any other failure
     * becomes a {@link StorageException}.
     */
    private void handleFailure(Exception failure) throws StorageFullException {
        Throwable cause = failure instanceof UncheckedIOException ? failure.getCause() : failure;
        if (cause instanceof StorageFullException full) {
            discard();
            throw full;
        }
        throw new StorageException("cannot write a snapshot", cause);
    }

    private void publishDraft(String draft, EntryId last, int keep) throws IOException {
        disk.rename(draft, SnapshotFile.name(last));
        disk.forceDir(SnapshotFile.FOLDER);
        List<EntryId> old = ids();
        List<EntryId> obsolete = new ArrayList<>(old.subList(Math.min(Math.max(1, keep), old.size()), old.size()));
        obsolete.removeAll(List.of(sent, last));
        for (EntryId one : obsolete) {
            disk.delete(SnapshotFile.name(one));
            disk.forceDir(SnapshotFile.FOLDER);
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
