package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * The file {@code applied-1}: a range of entries that this server has applied, and those among them whose commands a
 * typed machine could not read.
 *
 * <pre>
 * checksum   the CRC32C of the next three fields, xor that of the indexes; 4 bytes
 * after      the range begins after this index; 8 bytes
 * through    its last index; 8 bytes
 * count      of the indexes; 4 bytes
 * indexes    ascending, 8 bytes each
 * </pre>
 *
 * <p>The file is never synced. It survives the end of the process. After a power cut it has an earlier range, or a
 * wrong checksum and so no range at all. It never says anything false.
 *
 * <p>All methods throw {@link StorageException} when the disk fails. On a full disk the file keeps its earlier range.
 */
@InternalApi
public final class AppliedFile implements AutoCloseable {
    /**
     * The most indexes of unreadable commands that the file keeps. With more, the range is shortened so that it begins
     * after the older half of them.
     */
    static final int MOST_REFUSED = 65_536;

    static final String NAME = "applied-1";
    private static final int HEAD = 24;

    private final Disk disk;
    private final NavigableSet<Long> refused = new TreeSet<>();
    private final ByteBuffer head = ByteBuffer.allocate(HEAD);
    private final CRC32C ofHead = new CRC32C();
    private final CRC32C ofIndexes = new CRC32C();
    private Optional<Disk.File> file = Optional.empty();
    private long after;
    private long through;

    /** How many indexes the file has, and the last of them. */
    private int saved;

    private long lastSaved;

    /**
     * Opens the file.
     *
     * @param lastIndex the last index of the log. The range is cut off there, because later entries were lost, and
     *     others may take their places
     */
    AppliedFile(Disk disk, long lastIndex) {
        this.disk = disk;
        try {
            if (disk.exists(NAME)) {
                loadOrDelete();
            }
        } catch (IOException e) {
            throw new StorageException("cannot read the file " + NAME, e);
        }
        through = Math.min(through, lastIndex);
        after = Math.min(after, through);
        refused.tailSet(through, false).clear();
        save();
    }

    /**
     * Loads the file. If a sector of it cannot be read, deletes the file, because writing over that sector may fail
     * too.
     */
    private void loadOrDelete() throws IOException {
        try {
            load(disk.content(NAME));
        } catch (CorruptionException unreadable) {
            disk.delete(NAME);
        }
    }

    private void load(ByteBuffer content) {
        if (isWhole(content)) {
            after = content.getLong(4);
            through = content.getLong(12);
            for (int next = 0; next < content.getInt(20); next++) {
                refused.add(content.getLong(HEAD + next * Long.BYTES));
            }
        }
    }

    /** Returns whether the content of such a file has the right checksum. */
    static boolean isWhole(ByteBuffer content) {
        int count = content.limit() < HEAD ? -1 : content.getInt(20);
        if (count < 0 || count > (content.limit() - HEAD) / Long.BYTES) {
            return false;
        }
        CRC32C indexes = new CRC32C();
        indexes.update(content.slice(HEAD, count * Long.BYTES));
        return content.getInt(0) == checksum(content, new CRC32C(), indexes);
    }

    private static int checksum(ByteBuffer content, CRC32C ofHead, CRC32C indexes) {
        ofHead.reset();
        ofHead.update(content.slice(4, HEAD - 4));
        return (int) (ofHead.getValue() ^ indexes.getValue());
    }

    /** Returns whether the entry is in the range. */
    public boolean has(long index) {
        return index > after && index <= through;
    }

    /** Returns whether the command of an entry in the range could not be read. */
    public boolean wasRefused(long index) {
        return refused.contains(index);
    }

    /** Notes that the command of an entry after the range cannot be read. */
    public void refused(long index) {
        if (index > through) {
            refused.add(index);
        }
    }

    /** Extends the range, and saves it. */
    public void appliedThrough(long index) {
        if (index <= through) {
            return;
        }
        through = index;
        if (refused.size() > MOST_REFUSED) {
            while (refused.size() > MOST_REFUSED / 2) {
                after = refused.pollFirst();
            }
            forgetSaved();
        }
        save();
    }

    /** Begins a new range after a snapshot, if that has entries which this server has not applied. */
    public void restored(long index) {
        if (index > through) {
            after = index;
            through = index;
            refused.clear();
            forgetSaved();
            save();
        }
    }

    private void forgetSaved() {
        saved = 0;
        lastSaved = 0;
        ofIndexes.reset();
    }

    private void save() {
        try {
            if (file.isEmpty()) {
                file = Optional.of(disk.open(NAME));
            }
            if (saved < refused.size()) {
                saveIndexes(file.get());
            }
            head.clear().putInt(0).putLong(after).putLong(through).putInt(saved);
            file.get().write(head.putInt(0, checksum(head, ofHead, ofIndexes)).flip(), 0);
        } catch (StorageFullException savedWithTheNextRange) {
            return;
        } catch (IOException e) {
            throw new StorageException("cannot write the file " + NAME, e);
        }
    }

    private void saveIndexes(Disk.File to) throws IOException {
        ByteBuffer more = ByteBuffer.allocate((refused.size() - saved) * Long.BYTES);
        refused.tailSet(lastSaved, false).forEach(more::putLong);
        to.write(more.flip(), HEAD + (long) saved * Long.BYTES);
        ofIndexes.update(more.array());
        saved = refused.size();
        lastSaved = refused.last();
    }

    @Override
    public void close() {
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close the file " + NAME, e);
        }
    }
}
