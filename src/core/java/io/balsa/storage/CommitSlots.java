package io.balsa.storage;

import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The last two blocks of the file {@code history}, which take committed entries in turn. A power cut can tear only the
 * block that is being written, and the other one then has the entry before. Each block begins with:
 *
 * <pre>
 * long   index
 * long   term
 * int    checksum   CRC32C of both; a slot with another one is empty
 * </pre>
 */
final class CommitSlots {

    private static final int BLOCK = 4096;
    private static final int ENTRY = 2 * Long.BYTES;

    static final int BEGIN = 2 * BLOCK;
    static final int END = BEGIN + 2 * BLOCK;

    private int next = BEGIN;

    /** Returns the entry with the highest index, among this one and those in the slots of a file. */
    static EntryId newest(ByteBuffer file, EntryId known) {
        EntryId newest = known;
        for (int at = BEGIN; at < END; at += BLOCK) {
            if (file.getInt(at + ENTRY) == CheckedFile.checksum(file.slice(at, ENTRY))
                    && file.getLong(at) > newest.index()) {
                newest = new EntryId(file.getLong(at), file.getLong(at + Long.BYTES));
            }
        }
        return newest;
    }

    /** Overwrites the older slot, and syncs it. */
    void write(Disk disk, String name, EntryId entry) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(ENTRY + Integer.BYTES)
                .putLong(entry.index())
                .putLong(entry.term());
        slot.putInt(CheckedFile.checksum(slot.slice(0, ENTRY)));
        try (Disk.File file = disk.open(name)) {
            file.write(slot.flip(), next);
            file.force();
        }
        next = next == BEGIN ? BEGIN + BLOCK : BEGIN;
    }
}
