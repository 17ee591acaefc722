package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file {@code purged}, by which the deadline of a purge outlasts restarts. A folder without it, or with a damaged
 * one, counts as never purged.
 *
 * @param index no file of the folder has what the entries up to this index have deleted or overwritten
 * @param changedAt when the server first saw a later change, in ms since 1970; 0 if it has seen none
 */
@InternalApi
public record PurgeMark(long index, long changedAt) {

    private static final CheckedFile FORMAT = new CheckedFile("purged", 0x42505247);
    private static final int SIZE = 3 * Long.BYTES;
    private static final PurgeMark NONE = new PurgeMark(0, 0);

    static PurgeMark read(Disk disk, long storageId) throws IOException {
        try {
            ByteBuffer in = disk.exists(FORMAT.name()) ? FORMAT.read(disk) : ByteBuffer.allocate(0);
            return in.remaining() >= SIZE && in.getLong() == storageId
                    ? new PurgeMark(in.getLong(), in.getLong())
                    : NONE;
        } catch (CorruptionException damaged) {
            return NONE;
        }
    }

    /** On a full disk the older mark stays. */
    void write(Disk disk, long storageId) {
        ByteBuffer out = ByteBuffer.allocate(SIZE).putLong(storageId).putLong(index);
        try {
            FORMAT.write(disk, out.putLong(changedAt).flip());
        } catch (StorageFullException full) {
            return;
        } catch (IOException e) {
            throw new StorageException("cannot write the file " + FORMAT.name(), e);
        }
    }
}
