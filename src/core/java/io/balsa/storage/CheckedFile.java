package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A small file that is always replaced as a whole, and whose header shows any damage.
 *
 * <pre>
 * int   magic
 * int   checksum   CRC32C of what follows
 * int   format version
 * ...              the content
 * </pre>
 *
 * @param name in the data folder, and in messages
 */
@InternalApi
public record CheckedFile(String name, int magic) {
    static final int HEADER = 12;
    private static final int CHECKED_FROM = 8;

    /**
     * Returns the content of the file, which must exist.
     *
     * @throws CorruptionException when the file is damaged
     * @throws FolderRefusedException when a newer version wrote it
     */
    public ByteBuffer read(Disk disk) throws IOException {
        return unwrap(disk.content(name));
    }

    /** Does {@link #read} for bytes that are in memory. */
    ByteBuffer unwrap(ByteBuffer in) {
        if (in.remaining() < HEADER || in.getInt() != magic) {
            throw new CorruptionException(name, 0, "this is not a " + name);
        }
        if (in.getInt() != Bytes.crc32c(in.slice())) {
            throw new CorruptionException(name, CHECKED_FROM, "the checksum does not match");
        }
        int version = in.getInt();
        if (version > StorageIdentity.FORMAT_VERSION) {
            throw new FolderRefusedException(
                    "the " + name + " was written by a newer version (format " + version + ")");
        }
        return in;
    }

    /** Replaces the file atomically, and syncs it. */
    public void write(Disk disk, ByteBuffer content) throws IOException {
        disk.replace(name, wrap(content));
    }

    /** Returns the content with its header. */
    ByteBuffer wrap(ByteBuffer content) {
        ByteBuffer out = ByteBuffer.allocate(HEADER + content.remaining());
        out.putInt(magic)
                .putInt(0)
                .putInt(StorageIdentity.FORMAT_VERSION)
                .put(content)
                .flip();
        out.putInt(4, Bytes.crc32c(out.slice(CHECKED_FROM, out.limit() - CHECKED_FROM)));
        return out;
    }
}
