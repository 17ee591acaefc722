package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A snapshot that the leader is sending in chunks (Figure 13): its file, or a {@link PackedSnapshot}. It becomes valid
 * only when {@link SnapshotStore#accept} has checked it.
 */
@InternalApi
public final class IncomingSnapshot {
    private final Disk disk;
    private final String draft;
    private final EntryId last;
    private final PeriodicSyncFile file;
    private final IncomingFiles files;

    IncomingSnapshot(Disk disk, String draft, EntryId last, IncomingFiles files) throws IOException {
        this.disk = disk;
        this.draft = draft;
        this.last = last;
        this.files = files;
        Disk.File opened = disk.open(draft);
        opened.truncate(0);
        this.file = new PeriodicSyncFile(opened);
    }

    /** Returns the last included entry. */
    public EntryId last() {
        return last;
    }

    /** Returns the offset of the next byte that is needed. The offset skips the files that this server already has. */
    public long length() {
        return files.position() + file.position();
    }

    /**
     * Returns whether a chunk at this offset can be added. An earlier offset is allowed too, because the leader may
     * have sent the chunk before it learnt that a file is skipped.
     */
    public boolean takes(long offset) {
        return offset == length() || (isPacked() && offset < length());
    }

    private boolean isPacked() {
        return files.position() > 0;
    }

    /**
     * Adds what is new in a chunk that this snapshot {@link #takes}. It is durable only when the whole snapshot has
     * been accepted.
     *
     * @throws StorageFullException when there is no room; {@link #length} says how much was added
     * @throws CorruptionException when a file has arrived damaged; {@link #length} is then its beginning
     * @throws StorageException when the disk failed
     */
    public void add(long offset, byte[] chunk) throws StorageFullException {
        try {
            while (length() < offset + chunk.length) {
                addSome(ByteBuffer.wrap(chunk).position((int) (length() - offset)));
            }
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException e) {
            throw new StorageException("cannot write a snapshot", e);
        }
    }

    private void addSome(ByteBuffer bytes) throws IOException {
        boolean begins = length() == 0 && bytes.get(0) == PackedSnapshot.MARK;
        if (begins || (isPacked() && !files.isComplete())) {
            files.add(bytes);
        } else {
            SnapshotDraft.requireRoom(disk, bytes.remaining());
            file.write(bytes);
        }
    }

    String draft() {
        return draft;
    }

    /** Returns the files that have all arrived, or were there. */
    List<StoreFile> files() {
        return files.isComplete() ? files.files() : List.of();
    }

    void force() throws IOException {
        file.force();
        close();
    }

    void close() throws IOException {
        file.close();
        files.close();
    }
}
