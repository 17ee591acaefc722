package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file {@code log-end}: an index up to which the log is synced. The log itself cannot show that its newest segments
 * are missing, because what remains is a sound, shorter log. The index may be behind the log, but never ahead of it.
 *
 * <p>Versions up to 1.0.0 may shorten the log without knowing this file. So it counts only while the empty file {@link
 * #WITNESS} exists. Those versions take the witness for a reusable segment of the wrong size, and delete it when they
 * open the folder.
 *
 * <pre>
 * ...   the header of a {@link CheckedFile}
 * long  storage id
 * long  index
 * </pre>
 */
final class LogEnd {
    static final String FILE = "log-end";

    /**
     * The name of the witness, which looks like that of a reusable segment. No real one has this name, because no
     * segment begins at index 0.
     */
    static final String WITNESS = Segment.FOLDER + "/00000000000000000000.old";

    private static final CheckedFile FORMAT = new CheckedFile(FILE, 0x42454E44);
    private static final int SIZE = 2 * Long.BYTES;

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
            ByteBuffer in = content(disk);
            end.index = in.remaining() >= SIZE && in.getLong() == storageId ? in.getLong() : 0;
            end.highest = end.index;
        }
        return end;
    }

    private static ByteBuffer content(Disk disk) throws IOException {
        try {
            return FORMAT.read(disk);
        } catch (CorruptionException damage) {
            throw new CorruptionException(
                    FILE, damage.offset(), damage.reason() + "; delete it if no file of the log is lost");
        }
    }

    /** Returns the index; 0 when none is recorded. */
    long index() {
        return index;
    }

    /** @throws CorruptionException when a log that ends with this index lacks entries */
    void requireReachedBy(long last, Segment tail) {
        if (last < index) {
            throw new CorruptionException(
                    tail.name(),
                    tail.end(),
                    "the log ends here at entry " + last + ", but was synced up to " + index
                            + " at least: its newest files"
                            + " are missing or were set back. Put them back, or see backup.md#missing-files");
        }
    }

    /** Records an index up to which the log is synced; durable on return. On a full disk the old index may stay. */
    void record(long synced) throws IOException {
        if (synced == 0) {
            return;
        }
        ByteBuffer out =
                ByteBuffer.allocate(SIZE).putLong(storageId).putLong(synced).flip();
        highest = Math.max(highest, synced);
        try {
            FORMAT.write(disk, out);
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
}
