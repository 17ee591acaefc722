package io.balsa.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Writes a snapshot file piece by piece. The file becomes a valid snapshot only when it gets its final name. */
final class SnapshotDraft extends OutputStream {
    private static final int PIECE = 256 << 10;

    /** Bytes that stay free for files that a server always needs, such as term and vote. */
    private static final long RESERVE = 2 << 20;

    private final Disk disk;
    private PeriodicSyncFile file;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer piece = ByteBuffer.allocate(PIECE);

    SnapshotDraft(Disk disk, Disk.File file) {
        this.disk = disk;
        this.file = new PeriodicSyncFile(file);
    }

    /** Returns how many bytes were written so far. */
    long length() {
        return file.position() + piece.position();
    }

    @Override
    public void write(int octet) throws IOException {
        if (!piece.hasRemaining()) {
            writePiece();
        }
        piece.put((byte) octet);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int at = offset;
        while (at < offset + length) {
            if (!piece.hasRemaining()) {
                writePiece();
            }
            int fits = Math.min(piece.remaining(), offset + length - at);
            piece.put(bytes, at, fits);
            at += fits;
        }
    }

    /** Continues in the same file, which was closed and opened again. */
    void moveTo(Disk.File reopened) {
        file = new PeriodicSyncFile(reopened, file.position());
    }

    /** Writes the checksum of all bytes, and makes the file durable. */
    void seal() throws IOException {
        writePiece();
        piece.putInt((int) crc.getValue());
        writePiece();
        file.force();
    }

    /** Does nothing: {@link #seal} writes what is still in memory. */
    @Override
    public void flush() {}

    private void writePiece() throws IOException {
        piece.flip();
        requireRoom(disk, piece.remaining());
        crc.update(piece.duplicate());
        file.write(piece);
        piece.clear();
    }

    /**
     * @throws StorageFullException when {@code bytes} more would take the room that is kept for necessary files
     */
    static void requireRoom(Disk disk, int bytes) throws IOException {
        if (disk.room() < bytes + RESERVE) {
            throw new StorageFullException("no room for a snapshot");
        }
    }
}
