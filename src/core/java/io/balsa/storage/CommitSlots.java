package io.balsa.storage;

import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The last two blocks of the file {@code history}, which take committed entries in turn. A power cut can tear only the
 * block that is being written, and the other one then has the entry before. Each block begins with:
 *
 * <pre>
 * long   index
 * long   term
 * int    checksum   CRC32C of both
 * </pre>
 *
 * <p>A new file has the same entry in both slots, so a file without a valid slot is damaged.
 */
final class CommitSlots {

    private static final int BLOCK = 4096;
    private static final int ENTRY = 2 * Long.BYTES;

    static final int BEGIN = 2 * BLOCK;
    static final int END = BEGIN + 2 * BLOCK;

    private int next = BEGIN;

    /** Puts an entry into both slots of a new file. */
    static ByteBuffer fill(ByteBuffer file, EntryId entry) {
        byte[] slot = encode(entry).array();
        return file.put(BEGIN, slot).put(BEGIN + BLOCK, slot);
    }

    /**
     * Returns the entry with the higher index.
     *
     * @throws CorruptionException when neither slot is valid
     */
    static EntryId newest(ByteBuffer file) {
        return IntStream.of(BEGIN, BEGIN + BLOCK)
                .filter(at -> file.getInt(at + ENTRY) == Bytes.crc32c(file.slice(at, ENTRY)))
                .mapToObj(at -> new EntryId(file.getLong(at), file.getLong(at + Long.BYTES)))
                .max(Comparator.comparingLong(EntryId::index))
                .orElseThrow(() -> new CorruptionException(
                        HistoryStore.FILE, BEGIN, "both copies of the committed entry have a wrong checksum"));
    }

    /** Overwrites the older slot, and syncs it. */
    void write(Disk disk, String name, EntryId entry) throws IOException {
        try (Disk.File file = disk.open(name)) {
            file.write(encode(entry), next);
            file.force();
        }
        next = next == BEGIN ? BEGIN + BLOCK : BEGIN;
    }

    private static ByteBuffer encode(EntryId entry) {
        ByteBuffer slot = ByteBuffer.allocate(ENTRY + Integer.BYTES)
                .putLong(entry.index())
                .putLong(entry.term());
        return slot.putInt(Bytes.crc32c(slot.slice(0, ENTRY))).flip();
    }
}
