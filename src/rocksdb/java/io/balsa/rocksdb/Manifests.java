package io.balsa.rocksdb;

import io.balsa.model.Bytes;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Checks the manifest of a checkpoint before RocksDB reads it. RocksDB takes some damage to that file for a torn end
 * and opens an older state, and with other damage it never returns.
 *
 * <p>A manifest is blocks of records. A record is its checksum, its length, a type, and its bytes.
 */
final class Manifests {
    private static final int BLOCK = 32 << 10;
    private static final int HEADER = 7;
    private static final int TYPE_AT = 6;

    /** RocksDB rotates a checksum, and adds this. */
    private static final int MASK = 0xA282EAD8;

    private Manifests() {}

    /** @throws CorruptionException unless the file {@code CURRENT} names a manifest that has only whole records */
    static void check(Disk disk, String checkpoint) throws IOException {
        String name = StandardCharsets.US_ASCII
                .decode(disk.content(checkpoint + "/CURRENT"))
                .toString();
        if (!name.matches("MANIFEST-\\d+\n") || !disk.exists(checkpoint + "/" + name.strip())) {
            throw new CorruptionException(checkpoint + "/CURRENT", 0, "the file does not name the engine's manifest");
        }
        ByteBuffer bytes = disk.content(checkpoint + "/" + name.strip()).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < bytes.limit(); at = next(bytes, at)) {
            if (!isIntact(bytes, at)) {
                throw new CorruptionException(checkpoint + "/" + name.strip(), at, "a record is damaged");
            }
        }
    }

    private static boolean isIntact(ByteBuffer bytes, int at) {
        if (at + HEADER > bytes.limit() || end(bytes, at) > bytes.limit()) {
            return false;
        }
        int crc = Bytes.crc32c(ByteBuffer.wrap(bytes.array(), at + TYPE_AT, end(bytes, at) - at - TYPE_AT));
        return bytes.getInt(at) == Integer.rotateRight(crc, 15) + MASK;
    }

    private static int end(ByteBuffer bytes, int at) {
        return at + HEADER + Short.toUnsignedInt(bytes.getShort(at + Integer.BYTES));
    }

    /** The rest of a block stays empty when no header fits. */
    private static int next(ByteBuffer bytes, int at) {
        int end = end(bytes, at);
        int rest = BLOCK - end % BLOCK;
        return rest < HEADER ? end + rest : end;
    }
}
