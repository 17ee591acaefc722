package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A snapshot that is read once from beginning to end, as a {@link PackedSnapshot} if it has files, and is checked on
 * the way. It stays readable when a newer snapshot replaces it: its space is freed after it is closed.
 */
@InternalApi
public final class OpenSnapshot implements AutoCloseable {
    private final SnapshotFile description;
    private final Disk.File file;
    private final PackedSnapshot packed;
    private final Runnable onClose;
    private final CRC32C checksum = new CRC32C();
    private long packedPosition;
    private long position;

    OpenSnapshot(SnapshotFile description, Disk.File file, PackedSnapshot packed, Runnable onClose) {
        this.description = description;
        this.file = file;
        this.packed = packed;
        this.onClose = onClose;
    }

    /** Returns the number of {@link #files} of the snapshot whose first {@link #next} has returned these bytes. */
    public static int countFiles(byte[] firstPiece) {
        return PackedSnapshot.countFiles(firstPiece);
    }

    /** Returns the files of the store that belong to it. */
    public List<StoreFile> files() {
        return description.files();
    }

    public Snapshot snapshot() {
        return description.snapshot();
    }

    SnapshotFile description() {
        return description;
    }

    /** Returns whether {@link #next} has yet to reach the snapshot's own file. */
    boolean isInFiles() {
        return packedPosition < packed.snapshotAt();
    }

    /** Returns how much of the snapshot's own file {@link #next} has read. */
    long position() {
        return position;
    }

    /** Returns the bytes of the sessions, unchecked. */
    InputStream sessions() {
        return description.sessionsIn(file);
    }

    /** @throws CorruptionException when the snapshot's own file is damaged */
    void verify() throws IOException {
        description.verify(file);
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
        if (isInFiles()) {
            return nextOfFiles(maxBytes);
        }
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

    /**
     * Returns the bytes at any offset; nothing when a file of the store is damaged, which its pool reports.
     *
     * @throws CorruptionException instead of the last bytes at the latest, when the snapshot's own file is damaged
     */
    Optional<SnapshotStore.Chunk> chunk(long offset, int maxBytes) throws IOException {
        long within = offset - packed.snapshotAt();
        if (within >= 0) {
            long left = Math.max(0, description.bytes() - within);
            packed.checkOwnFile(within == 0, left <= maxBytes, description, file);
            byte[] bytes = read(within, (int) Math.min(maxBytes, left)).array();
            return Optional.of(new SnapshotStore.Chunk(bytes, left <= maxBytes));
        }
        try {
            return Optional.of(new SnapshotStore.Chunk(packed.read(offset, maxBytes), false));
        } catch (CorruptionException damaged) {
            return Optional.empty();
        }
    }

    private byte[] nextOfFiles(int maxBytes) {
        try {
            byte[] piece = packed.read(packedPosition, maxBytes);
            packedPosition += piece.length;
            return piece;
        } catch (IOException e) {
            throw new StorageException("cannot read a file of " + description.name(), e);
        }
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
        onClose.run();
        try {
            file.close();
        } catch (IOException e) {
            throw new StorageException("cannot close " + description.name(), e);
        }
    }
}
