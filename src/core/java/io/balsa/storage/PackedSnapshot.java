package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A snapshot with {@link StoreFile}s as one sequence of bytes, in which it is sent to a follower and kept in a backup.
 *
 * <pre>
 * byte  'F'        a snapshot without files is sent as its own file, which begins with 'B'
 * int   length     of the list
 * list             see {@link StoreFile#encode}
 * files            the bytes of each, in the order of the list
 * snapshot         the {@link SnapshotFile}
 * </pre>
 *
 * <p>The list comes first, so that a follower can skip the files that it has. The snapshot's own file comes last, so
 * that the last chunk is never skipped. One thread at a time may read.
 */
final class PackedSnapshot {
    static final byte MARK = 'F';

    /** The number of bytes before the list. */
    static final int START = 1 + Integer.BYTES;

    private final FilePool pool;
    private final byte[] list;

    /** The files by their offset. An empty file has the same offset as the next file, which replaces it here. */
    private final NavigableMap<Long, StoreFile> files = new TreeMap<>();

    /** The files that were checked since their first bytes were read. */
    private final Set<StoreFile> checked = new HashSet<>();

    private final long snapshotAt;
    private boolean ownChecked;

    PackedSnapshot(FilePool pool, List<StoreFile> all) throws IOException {
        this.pool = pool;
        byte[] encoded = StoreFile.encode(all);
        this.list = all.isEmpty()
                ? new byte[0]
                : ByteBuffer.allocate(START + encoded.length)
                        .put(MARK)
                        .putInt(encoded.length)
                        .put(encoded)
                        .array();
        long at = list.length;
        for (StoreFile file : all) {
            files.put(at, file);
            at += file.size();
        }
        this.snapshotAt = at;
    }

    /** Returns the number of files in the list, from the first bytes of a snapshot of either form. */
    static int countFiles(byte[] beginning) {
        boolean packed = beginning.length >= START + Integer.BYTES && beginning[0] == MARK;
        return packed ? ByteBuffer.wrap(beginning).getInt(START) : 0;
    }

    /** Returns the offset of the snapshot's own file; 0 when it has no other files. */
    long snapshotAt() {
        return snapshotAt;
    }

    /** Checks the snapshot's own file before its last part is read, once after each reading of its first part. */
    void checkOwnFile(boolean first, boolean last, SnapshotFile description, Disk.File file) throws IOException {
        ownChecked = ownChecked && !first;
        if (last && !ownChecked) {
            description.verify(file);
            ownChecked = true;
        }
    }

    /**
     * Returns bytes from an offset below {@link #snapshotAt}, up to the end of the list or of a file at most.
     *
     * @throws CorruptionException instead of the last bytes of a file that is damaged
     */
    byte[] read(long offset, int maxBytes) throws IOException {
        if (offset < list.length) {
            return Arrays.copyOfRange(list, (int) offset, (int) Math.min(list.length, offset + maxBytes));
        }
        Map.Entry<Long, StoreFile> holding = files.floorEntry(offset);
        StoreFile file = holding.getValue();
        long within = offset - holding.getKey();
        pool.requirePresent(file);
        if (within == 0) {
            checked.remove(file);
        }
        if (file.size() - within <= maxBytes && !checked.contains(file)) {
            pool.check(file);
            checked.add(file);
        }
        return pool.read(file, within, (int) Math.min(maxBytes, file.size() - within));
    }
}
