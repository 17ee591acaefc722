package io.balsa.storage;

import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A snapshot that the leader is sending in chunks (Figure 13). It becomes valid only when {@link SnapshotStore#accept}
 * has checked it.
 */
public final class IncomingSnapshot {
    private final Disk disk;
    private final String draft;
    private final EntryId last;
    private final PeriodicSyncFile file;

    IncomingSnapshot(Disk disk, String draft, EntryId last) throws IOException {
        this.disk = disk;
        this.draft = draft;
        this.last = last;
        Disk.File opened = disk.open(draft);
        opened.truncate(0);
        this.file = new PeriodicSyncFile(opened);
    }

    /** Returns the last included entry. */
    public EntryId last() {
        return last;
    }

    /** Returns how many bytes have arrived, which is the offset of the next chunk. */
    public long length() {
        return file.position();
    }

    /**
     * Appends the next chunk. It is durable only when the whole snapshot has been accepted.
     *
     * @throws StorageFullException when there is no room; nothing was added
     * @throws StorageException when the disk failed
     */
    public void add(byte[] chunk) throws StorageFullException {
        try {
            SnapshotDraft.requireRoom(disk, chunk.length);
            file.write(ByteBuffer.wrap(chunk));
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException e) {
            throw new StorageException("cannot write a snapshot", e);
        }
    }

    String draft() {
        return draft;
    }

    void force() throws IOException {
        file.force();
        file.close();
    }

    void close() throws IOException {
        file.close();
    }
}
