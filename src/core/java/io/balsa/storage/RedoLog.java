package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Invariant;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file in which a node makes the newest entries of all its shards durable with one sync. Each shard has written the
 * same bytes to its own segment, without a sync. Only {@link RedoReplay} reads the file, after a crash.
 *
 * <p>The file is a header and two halves, which are filled in turn with {@link RedoBlock}s. Each block is synced before
 * the next is written, so only the newest can be torn. A half is overwritten only after a synced block has said that
 * it is no longer needed. One thread uses this class.
 *
 * <pre>
 * ...   the header of a {@link CheckedFile}
 * long  id
 * int   size of the file
 * </pre>
 */
@InternalApi
public final class RedoLog implements Closeable {
    /** The name of the file in its folder. */
    public static final String FILE = "redo.log";

    static final CheckedFile FORMAT = new CheckedFile(FILE, 0x4252444F);
    static final int HEADER = CheckedFile.HEADER + Long.BYTES + Integer.BYTES;
    static final int MAX_BLOCK_BYTES = 1 << 20;

    /** A replay has the whole file in memory. */
    static final int MAX_BYTES = 16 << 20;

    private static final String DRAFT = FILE + ".tmp";

    private final Disk disk;
    private final Disk.Lock lock;
    private final Disk.File file;
    private final long id;
    private final int halfBytes;
    private final WriteBuffer buffer = new WriteBuffer();
    private int halfStart = HEADER;
    private int end = HEADER;
    private long sequence = 1;
    private long firstOfHalf = 1;
    private long neededFrom = 1;

    /** The {@link #neededFrom} of the newest synced block. */
    private long recordedFrom = 1;

    /** For each half, the position from which on it has no records. */
    private final int[] usedUpTo = new int[2];

    /** Bytes of the shard whose {@link RedoMark} has this stamp. */
    public record Stamped(long stamp, SegmentBytes part) {
        /** Returns the room that it takes in a block. */
        public int bytes() {
            return RedoBlock.RECORD_HEADER + part.bytes().remaining();
        }
    }

    private RedoLog(Disk disk, Disk.Lock lock, long id, int size) throws IOException {
        this.disk = disk;
        this.lock = lock;
        this.file = disk.open(FILE);
        this.id = id;
        this.halfBytes = halfOf(size);
    }

    /** Returns the bytes in each half of a file with this size. */
    static int halfOf(int size) {
        return (size - HEADER) / 2;
    }

    /** Returns the name of the folder that has the redo log of a node with this main group. */
    public static String folderOf(String mainGroup) {
        return mainGroup + ".redo";
    }

    /**
     * Creates a durable, empty redo log, and locks its folder. The folder must have none that a shard needs.
     *
     * @param segmentBytes the node's size of a segment, which the file gets too, up to 16 MiB
     * @throws StorageFullException when there is no room; nothing is left then
     */
    public static RedoLog create(Disk disk, long id, int segmentBytes) throws IOException {
        int size = Math.min(segmentBytes, MAX_BYTES);
        Disk.Lock lock = disk.lock();
        try {
            preallocate(disk, id, size);
            return new RedoLog(disk, lock, id, size);
        } catch (IOException failed) {
            try (lock) {
                deleteFiles(disk);
            }
            throw failed;
        }
    }

    private static void preallocate(Disk disk, long id, int size) throws IOException {
        // The shards can do without this file, so it leaves them the room for a segment.
        if (disk.room() < 2L * size + SegmentPool.RESERVE) {
            throw new StorageFullException("no room for a redo log of " + size + " bytes");
        }
        try (Disk.File draft = disk.open(DRAFT)) {
            draft.truncate(0);
            Segment.writeZeros(draft, 0, size);
            draft.write(
                    FORMAT.wrap(
                            ByteBuffer.allocate(HEADER).putLong(id).putInt(size).flip()),
                    0);
            draft.force();
        }
        disk.rename(DRAFT, FILE);
        disk.forceDir("");
    }

    /** Returns whether the folder has a redo log, or the beginning of one. */
    public static boolean isIn(Disk disk) throws IOException {
        return disk.exists(FILE) || disk.exists(DRAFT);
    }

    /** Deletes the redo log in a locked folder. No shard may have a mark of it. */
    static void deleteFiles(Disk disk) throws IOException {
        for (String name : List.of(DRAFT, FILE)) {
            if (disk.exists(name)) {
                disk.delete(name);
            }
        }
    }

    /** Deletes a closed redo log, of which no shard has a mark. */
    public static void delete(Disk disk) throws IOException {
        if (!isIn(disk)) {
            return; // a lock would create the folder
        }
        Disk.Lock lock = disk.lock();
        try (lock) {
            deleteFiles(disk);
        }
    }

    public long id() {
        return id;
    }

    /** Returns how many bytes of records a block can have. */
    public int blockCapacity() {
        return Math.min(MAX_BLOCK_BYTES, halfBytes - RedoBlock.HEADER) - RedoBlock.HEADER;
    }

    /** Returns whether a block with so many bytes of records fits into this half, before the empty one that ends it. */
    public boolean hasRoomFor(int bytes) {
        return end + bytes + 2 * RedoBlock.HEADER <= halfStart + halfBytes;
    }

    /** Notes that all records in the other half are in synced segments. */
    public void releaseOtherHalf() {
        neededFrom = firstOfHalf;
    }

    /** Continues in the other half, which must be released. */
    public void turnOver() throws IOException {
        Invariant.check(neededFrom == firstOfHalf, "the other half of the redo log is still needed");
        if (recordedFrom < neededFrom) {
            append(List.of());
        }
        halfStart = halfStart == HEADER ? HEADER + halfBytes : HEADER;
        end = halfStart;
        firstOfHalf = sequence;
    }

    /**
     * Writes a block, for which there must be room, and syncs it.
     *
     * @throws StorageFullException when the disk has no room to overwrite; the redo log is then unchanged
     * @throws StorageException when the sync has failed
     */
    public void append(List<Stamped> records) throws IOException {
        int size = RedoBlock.HEADER + records.stream().mapToInt(Stamped::bytes).sum();
        if (!records.isEmpty()) {
            int half = halfStart == HEADER ? 0 : 1;
            usedUpTo[half] = Math.max(usedUpTo[half], end + size);
        }
        file.write(
                RedoBlock.encode(buffer.cleared(size), RedoBlock.place(id, end), sequence, neededFrom, records), end);
        force();
        end += size;
        sequence++;
        recordedFrom = neededFrom;
    }

    /** Returns whether the file has records, needed or not. */
    public boolean hasRecords() {
        return usedUpTo[0] > 0 || usedUpTo[1] > 0;
    }

    /** Overwrites all blocks from before the last {@link #turnOver} with zeros. The other half must be released. */
    public void eraseOlder() throws IOException {
        Invariant.check(neededFrom == firstOfHalf, "the other half of the redo log is still needed");
        if (recordedFrom < neededFrom) {
            append(List.of());
        }
        int half = halfStart == HEADER ? 0 : 1;
        Segment.writeZeros(file, HEADER + (1 - half) * halfBytes, usedUpTo[1 - half]);
        Segment.writeZeros(file, end, usedUpTo[half]);
        force();
        usedUpTo[1 - half] = 0;
        usedUpTo[half] = Math.min(usedUpTo[half], end);
    }

    private void force() {
        try {
            file.force();
        } catch (IOException failed) {
            throw new StorageException("cannot sync the redo log", failed);
        }
    }

    /** Returns whether anything but this process has removed or replaced the file. Looks at the disk. */
    public boolean isLost() {
        return disk instanceof GuardedDisk guarded && guarded.isLostFor(FILE);
    }

    /** Returns whether {@link #isLost} can ever be true. */
    public boolean isGuarded() {
        return disk instanceof GuardedDisk;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            file.close();
        }
    }
}
