package io.balsa.storage;

import io.balsa.model.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The file of a snapshot, which is read once from beginning to end and checked on the way. It stays readable when a
 * newer snapshot replaces it: the system frees its space when it is closed.
 */
public final class OpenSnapshot implements AutoCloseable {
    private final SnapshotFile description;
    private final Disk.File file;
    private final CRC32C checksum = new CRC32C();
    private long position;

    OpenSnapshot(SnapshotFile description, Disk.File file) {
        this.description = description;
        this.file = file;
    }

    public Snapshot snapshot() {
        return description.snapshot();
    }

    public boolean hasNext() {
        return position < description.bytes();
    }

    /**
     * Returns the next bytes of the file.
     *
     * @throws CorruptionException instead of the last bytes, when the file is damaged
     * @throws StorageException when the disk failed
     */
    public byte[] next(int maxBytes) {
        long checked = description.bytes() - Integer.BYTES;
        byte[] piece = read(position, (int) Math.min(maxBytes, description.bytes() - position))
                .array();
        checksum.update(piece, 0, (int) Math.max(0, Math.min(piece.length, checked - position)));
        position += piece.length;
        if (!hasNext()
                && !ByteBuffer.allocate(Integer.BYTES)
                        .putInt(0, (int) checksum.getValue())
                        .equals(read(checked, Integer.BYTES))) {
            throw new CorruptionException(description.name(), checked, "the checksum of the snapshot does not match");
        }
        return piece;
    }

    private ByteBuffer read(long from, int length) {
        try {
            return SnapshotFile.read(file, from, length);
        } catch (IOException e) {
            throw new StorageException("cannot read " + description.name(), e);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new StorageException("cannot close " + description.name(), e);
        }
    }
}
