package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The file {@code log-end}: an index up to which the log is synced. The log itself cannot show that its newest segments
 * are missing, because what remains is a sound, shorter log. The index may be behind the log, but never ahead of it.
 *
 * <p>Versions up to 1.0.0 may shorten the log without knowing this file. So it counts only while the empty file {@link
 * #WITNESS} exists. They take that for a reusable segment of the wrong size, and delete it when they open the folder.
 *
 * <pre>
 * int   magic
 * int   checksum   CRC32C of what follows
 * long  storage id
 * long  index
 * </pre>
 */
final class LogEnd {
    static final String FILE = "log-end";

    /** No segment begins at index 0, so no reusable file has this name. */
    static final String WITNESS = Segment.FOLDER + "/00000000000000000000.old";

    private static final int MAGIC = 0x42454E44;
    private static final int CHECKED_FROM = 8;
    private static final int SIZE = 24;

    private final Disk disk;
    private final long storageId;
    private boolean witnessed;

    /** The index that is known to be in the file. */
    private long index;

    /** The highest index that may be in the file, after a write that has found no room. */
    private long highest;

    private LogEnd(Disk disk, long storageId) {
        this.disk = disk;
        this.storageId = storageId;
    }

    /** @throws CorruptionException when the file is damaged */
    static LogEnd read(Disk disk, long storageId) throws IOException {
        LogEnd end = new LogEnd(disk, storageId);
        if (disk.exists(WITNESS) && disk.exists(FILE)) {
            ByteBuffer in = disk.content(FILE);
            if (in.limit() != SIZE || in.getInt(0) != MAGIC || in.getInt(4) != checksum(in)) {
                throw new CorruptionException(FILE, 0, "the file is damaged; delete it if no file of the log is lost");
            }
            end.index = in.getLong(CHECKED_FROM) == storageId ? in.getLong(16) : 0;
            end.highest = end.index;
        }
        return end;
    }

    /** Returns the index; 0 when none is recorded. */
    long index() {
        return index;
    }

    /** @throws CorruptionException when a log that ends with this index lacks entries */
    void requireReachedBy(long last) {
        if (last < index) {
            throw new CorruptionException(
                    Segment.name(last + 1),
                    0,
                    "the log ends at entry " + last + ", but was synced up to " + index + " at least: its newest files"
                            + " are missing or were set back. Put them back, or see Missing files in backup.md");
        }
    }

    /** Records an index up to which the log is synced; durable on return. On a full disk the old index may stay. */
    void record(long synced) throws IOException {
        if (synced == 0) {
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(SIZE);
        out.putInt(MAGIC).putInt(0).putLong(storageId).putLong(synced).flip();
        highest = Math.max(highest, synced);
        try {
            disk.replace(FILE, out.putInt(4, checksum(out)));
            witness(); // afterwards, so that it never vouches for an outdated file
            index = synced;
        } catch (StorageFullException full) {
            return; // the log must work without room, and tries again at its next sync
        }
    }

    private void witness() throws IOException {
        if (!witnessed) {
            disk.open(WITNESS).close();
            disk.forceDir(Segment.FOLDER);
            witnessed = true;
        }
    }

    /** Deletes the file, durably, if it names an entry from this index on. Call it before those are removed. */
    void forgetFrom(long removed) throws IOException {
        if (highest >= removed) {
            index = 0;
            if (disk.exists(FILE)) {
                disk.delete(FILE);
            }
            disk.forceDir("");
            highest = 0;
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(CHECKED_FROM, SIZE - CHECKED_FROM));
        return (int) crc.getValue();
    }
}
