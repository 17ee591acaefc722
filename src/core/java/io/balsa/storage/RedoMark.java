package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The file {@code redo} in the folder of a shard. While it exists, the newest entries may be durable only in the node's
 * {@link RedoLog}, and the folder cannot be opened without that. Deleting it voids all records with its stamp.
 *
 * @param folder the name of the redo log's folder, which is beside that of the shard
 * @param logId the id of that redo log; each process creates a new one
 * @param stamp identifies the records that belong to this folder. A redo log gives out each stamp once, and the log is
 *     never truncated under a stamp, so no two records with one stamp contradict each other
 */
@InternalApi
public record RedoMark(String folder, long logId, long stamp) {
    static final String FILE = "redo";

    private static final CheckedFile FORMAT = new CheckedFile(FILE, 0x42524D4B);
    private static final int NUMBER_BITS = 40;

    /** Returns the stamp with this number, which also tells a replay the shard whose folder is missing. */
    public static long stamp(String group, long number) {
        return (long) group.hashCode() << NUMBER_BITS | number;
    }

    /** Returns the part of a stamp that is equal for all stamps of a shard, and rarely for those of two. */
    static long shardOf(long stamp) {
        return stamp >>> NUMBER_BITS;
    }

    /** Returns the mark of a folder. One that was left when the other files were deleted does not count. */
    static Optional<RedoMark> read(Disk disk) throws IOException {
        if (!disk.exists(FILE) || !disk.exists(StorageIdentity.FILE)) {
            return Optional.empty();
        }
        ByteReader<CorruptionException> in =
                new ByteReader<>(FORMAT.read(disk), reason -> new CorruptionException(FILE, 0, reason));
        long storageId = in.number();
        RedoMark mark = new RedoMark(in.text(), in.number(), in.number());
        return storageId == StorageIdentity.read(disk).storageId() ? Optional.of(mark) : Optional.empty();
    }

    /** Writes the mark; durable on return. */
    void write(Disk disk, long storageId) throws IOException {
        ByteWriter out =
                new ByteWriter().number(storageId).text(folder).number(logId).number(stamp);
        FORMAT.write(disk, ByteBuffer.wrap(out.end()));
    }

    /** Removes the mark of a folder whose segments are synced; durable on return. */
    static void remove(Disk disk) throws IOException {
        if (disk.exists(FILE)) {
            disk.delete(FILE);
        }
        disk.forceDir("");
    }
}
