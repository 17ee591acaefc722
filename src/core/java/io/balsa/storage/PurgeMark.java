package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The file {@code purged}, by which the deadline of a purge outlasts restarts. A folder without it, or with a damaged
 * one, counts as never purged. Times are in ms since 1970.
 *
 * @param index no file of the folder has what the entries up to this index have deleted or overwritten
 * @param deletedAt when the server first saw a deletion after that index and after all cuts; 0 if it has seen none
 * @param cutWithin the server cuts its log at most so many ms after that, if it runs; 0 if it does not. A file of 2.0.0
 *     ends before this field, and that release ignores the rest
 * @param cuts the oldest first
 */
@InternalApi
public record PurgeMark(long index, long deletedAt, OptionalLong cutWithin, List<Cut> cuts) {

    private static final CheckedFile FORMAT = new CheckedFile("purged", 0x42505247);
    private static final int SIZE = 3 * Long.BYTES;
    private static final int CUT_SIZE = 3 * Long.BYTES;
    private static final PurgeMark NONE = new PurgeMark(0, 0, OptionalLong.empty(), List.of());

    /**
     * A place where the log continues in a new segment, so that a purge can drop the entries before it and spare the
     * later ones.
     *
     * @param index the last entry before the cut
     * @param writtenAt no entry before the cut is younger than this
     * @param deletedAt when the server first saw a deletion between the previous cut and this one
     */
    public record Cut(long index, long writtenAt, long deletedAt) {}

    static PurgeMark read(Disk disk, long storageId) throws IOException {
        try {
            ByteBuffer in = disk.exists(FORMAT.name()) ? FORMAT.read(disk) : ByteBuffer.allocate(0);
            return in.remaining() >= SIZE && in.getLong() == storageId
                    ? new PurgeMark(in.getLong(), in.getLong(), optional(in), cuts(in))
                    : NONE;
        } catch (CorruptionException damaged) {
            return NONE;
        }
    }

    private static OptionalLong optional(ByteBuffer in) {
        return in.remaining() >= Long.BYTES ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
    }

    private static List<Cut> cuts(ByteBuffer in) {
        List<Cut> cuts = new ArrayList<>();
        while (in.remaining() >= CUT_SIZE) {
            cuts.add(new Cut(in.getLong(), in.getLong(), in.getLong()));
        }
        return List.copyOf(cuts);
    }

    /** On a full disk the older mark stays. */
    void write(Disk disk, long storageId) {
        ByteBuffer out = ByteBuffer.allocate(SIZE + Long.BYTES + cuts.size() * CUT_SIZE);
        out.putLong(storageId).putLong(index).putLong(deletedAt).putLong(cutWithin.orElse(0));
        cuts.forEach(cut -> out.putLong(cut.index()).putLong(cut.writtenAt()).putLong(cut.deletedAt()));
        try {
            FORMAT.write(disk, out.flip());
        } catch (StorageFullException full) {
            return;
        } catch (IOException e) {
            throw new StorageException("cannot write the file " + FORMAT.name(), e);
        }
    }
}
