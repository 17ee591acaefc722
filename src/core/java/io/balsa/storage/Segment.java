package io.balsa.storage;

import io.balsa.model.Bytes;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * One file of the log: a header, consecutive batches of entries, and zeros up to the full size. A reused file has a few
 * zeros after the last batch, and then its old content.
 *
 * <p>A segment gets its name only when its header is durable. Its size never changes after that. One thread writes it,
 * and any thread may read it.
 */
final class Segment implements Closeable {
    static final String FOLDER = "log";

    /** The position of the first batch. */
    static final int BODY = 64;

    private static final Pattern NAME = Pattern.compile("\\d{20}\\.log");
    private static final int MAGIC = 0x42534547;
    private static final int CHECKED_FROM = 8;

    /**
     * The index in memory has the position of one batch in each stretch of this many bytes. The other batches are found
     * by reading on from there.
     */
    private static final int STRIDE = 16 << 10;

    private static final int MAX_READ_AHEAD = 1 << 20;

    /** Number of zero bytes that mark the end of the last batch in a reused file: see {@link Header#reused}. */
    private static final int END_ZEROS = Long.BYTES;

    /** The format version of a segment in a reused file. Other segments have the version of the folder. */
    private static final int REUSED = 2;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

    private final String name;
    private final Disk.File file;
    private final Header header;
    private volatile BatchIndex batchIndex;
    private volatile int end = BODY;

    /** The batches before this position are synced, or were given to the redo log. */
    private int securedEnd = BODY;

    /** The last entry of a segment whose batches have not been found yet; 0 once they have. */
    private volatile long unreadUpTo;

    private volatile boolean deferred;

    /**
     * The header of a segment.
     *
     * @param size size of the whole file
     * @param storageId storage id of the folder that the segment belongs to
     * @param base the entry before the first one of this segment
     * @param syncedThrough as in {@link BatchHeader}
     * @param previous checksum of the last header in the previous segment
     * @param reused whether the file was a segment before. It may then hold old data where other files have zeros, so
     *     each batch is written with eight zeros after it, which mark the end of the log
     */
    record Header(int size, long storageId, EntryId base, long syncedThrough, int previous, boolean reused) {
        private ByteBuffer encode() {
            ByteBuffer out = ByteBuffer.allocate(BODY + END_ZEROS);
            out.putInt(MAGIC)
                    .putInt(0)
                    .putInt(reused ? REUSED : StorageIdentity.FORMAT_VERSION)
                    .putInt(size)
                    .putLong(storageId);
            out.putLong(base.index())
                    .putLong(base.term())
                    .putLong(syncedThrough)
                    .putInt(previous);
            return out.putInt(4, checksum(out)).clear();
        }

        private static Header decode(ByteBuffer in) {
            EntryId base = new EntryId(in.getLong(24), in.getLong(32));
            return new Header(
                    in.getInt(12), in.getLong(16), base, in.getLong(40), in.getInt(48), in.getInt(8) == REUSED);
        }

        private static int checksum(ByteBuffer bytes) {
            return Bytes.crc32c(bytes.slice(CHECKED_FROM, BODY - CHECKED_FROM));
        }
    }

    /**
     * An index of the positions of some batches by the index of their first entry, sorted. Only the first {@code count}
     * elements of the arrays are used.
     */
    private record BatchIndex(long[] firsts, int[] positions, int count) {
        int at(long index) {
            int found = Arrays.binarySearch(firsts, 0, count, index);
            return positions[Math.max(0, found >= 0 ? found : -found - 2)];
        }

        BatchIndex with(long first, int position) {
            int room = count < firsts.length ? firsts.length : 2 * count;
            long[] moreFirsts = room == firsts.length ? firsts : Arrays.copyOf(firsts, room);
            int[] morePositions = room == firsts.length ? positions : Arrays.copyOf(positions, room);
            moreFirsts[count] = first;
            morePositions[count] = position;
            return new BatchIndex(moreFirsts, morePositions, count + 1);
        }

        BatchIndex before(int position) {
            int left = Arrays.binarySearch(positions, 0, count, position);
            return new BatchIndex(firsts, positions, Math.max(1, left >= 0 ? left : -left - 1));
        }
    }

    Segment(Disk.File file, Header header) {
        this.name = name(header.base().index() + 1);
        this.file = file;
        this.header = header;
        this.batchIndex = new BatchIndex(new long[] {firstIndex()}, new int[] {BODY}, 1);
    }

    /** Returns the name of the segment whose first entry has this index. */
    static String name(long firstIndex) {
        return String.format(Locale.ROOT, "%s/%020d.log", FOLDER, firstIndex);
    }

    /** Returns the names of all segments, in the order of their entries. */
    static List<String> names(Disk disk) throws IOException {
        return disk.list(FOLDER).stream()
                .filter(plain -> NAME.matcher(plain).matches())
                .map(plain -> FOLDER + "/" + plain)
                .toList();
    }

    /**
     * Returns the segment that holds an index. The segments must be consecutive, and the first must not begin after
     * that index.
     */
    static Segment holding(long index, List<Segment> all) {
        int low = 0;
        for (int high = all.size() - 1; low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (all.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return all.get(low);
    }

    /**
     * Returns whether the first segment can be dropped: it holds no entry after {@code index}, and the other segments
     * have at least {@code bytes} bytes.
     */
    static boolean canDropFirst(List<Segment> all, long index, long bytes) {
        List<Segment> others = all.subList(1, all.size());
        return !others.isEmpty()
                && others.get(0).firstIndex() <= index + 1
                && others.stream().mapToLong(one -> one.header.size()).sum() >= bytes;
    }

    /** See {@link SegmentedLog#bounds}. The segments may be newer than the last index. */
    static long[] bounds(long last, List<Segment> all) {
        long[] bounds = new long[all.size() + 1];
        Arrays.setAll(bounds, at -> at < all.size() ? all.get(at).firstIndex() - 1 : Math.max(last, bounds[at - 1]));
        return bounds;
    }

    /**
     * Opens a segment and checks its header, but not its entries.
     *
     * @throws CorruptionException when the header is damaged or the file has another size
     * @throws FolderRefusedException when the segment belongs to another folder or was written by a newer version
     */
    static Segment open(Disk disk, String name, long storageId) throws IOException {
        Disk.File file = disk.open(name);
        ByteBuffer bytes = ByteBuffer.allocate(BODY);
        file.readFully(bytes, 0);
        if (bytes.hasRemaining() || bytes.getInt(0) != MAGIC || bytes.getInt(4) != Header.checksum(bytes)) {
            throw new CorruptionException(name, 0, "the header of the segment is damaged");
        }
        if (bytes.getInt(8) > REUSED) {
            throw new FolderRefusedException(name + " was written by a newer version (format " + bytes.getInt(8) + ")");
        }
        Header header = Header.decode(bytes);
        if (header.storageId() != storageId) {
            throw new FolderRefusedException(name + " belongs to another data folder");
        }
        if (!name.equals(name(header.base().index() + 1))) {
            throw new CorruptionException(name, 0, "this is the segment after " + header.base());
        }
        if (file.size() != header.size()) {
            throw new CorruptionException(name, file.size(), "the file should have " + header.size() + " bytes");
        }
        return new Segment(file, header);
    }

    /** See {@link SegmentedLog#afterDeferred}. */
    static OptionalLong afterDeferred(long index, List<Segment> all) {
        Segment segment = holding(index, all);
        if (index < segment.firstIndex()) {
            return OptionalLong.of(segment.firstIndex());
        }
        return segment.wasDeferred()
                ? OptionalLong.of(all.get(all.indexOf(segment) + 1).firstIndex())
                : OptionalLong.empty();
    }

    static void close(List<Segment> all) throws IOException {
        for (Segment segment : all) {
            segment.close();
        }
    }

    /** Writes the header of an empty segment, and makes it durable. */
    void writeHeader() throws IOException {
        file.write(header.encode(), 0);
        file.force();
    }

    String name() {
        return name;
    }

    Header header() {
        return header;
    }

    long firstIndex() {
        return header.base().index() + 1;
    }

    /** Returns the position of the next batch. */
    int end() {
        return end;
    }

    boolean hasRoomFor(int bytes) {
        return bytes <= header.size() - end;
    }

    /** Returns the number of zeros to write after a batch that ends at this position: see {@link Header#reused}. */
    int zerosBehind(int position) {
        return header.reused() ? Math.min(END_ZEROS, header.size() - position) : 0;
    }

    /** Returns the number that identifies a position on this disk: see {@link BatchHeader#existsAt}. */
    long place(int position) {
        return header.storageId() ^ Long.rotateLeft(firstIndex(), 32) ^ position;
    }

    /** Reads the whole file into the buffer, which must be large enough. */
    ByteBuffer readInto(ByteBuffer buffer) throws IOException {
        file.readFully(buffer.clear().limit(header.size()), 0);
        return buffer.flip();
    }

    void write(ByteBuffer bytes, int position) throws IOException {
        file.write(bytes, position);
    }

    void zero(int from, int to) throws IOException {
        writeZeros(file, from, to);
    }

    void force() throws IOException {
        file.force();
        securedEnd = end;
    }

    /** Returns the batches that are neither synced nor were taken before; empty when they are too large. */
    Optional<SegmentBytes> takeUnsynced(int maxBytes) throws IOException {
        if (end - securedEnd > maxBytes) {
            return Optional.empty();
        }
        SegmentBytes part = new SegmentBytes(firstIndex(), securedEnd, ByteBuffer.allocate(end - securedEnd));
        file.readFully(part.bytes().duplicate(), securedEnd);
        securedEnd = end;
        return Optional.of(part);
    }

    /** Writes consecutive batches from the redo log again, and syncs the file. Later batches may be there already. */
    void restore(List<SegmentBytes> parts) throws IOException {
        int behind = 0;
        for (SegmentBytes part : parts) {
            behind = part.position() + part.bytes().remaining();
            file.write(part.bytes().duplicate(), part.position());
        }
        ByteBuffer next = ByteBuffer.allocate(BatchHeader.SIZE);
        file.readFully(next, behind);
        if (!parts.isEmpty() && !BatchHeader.existsAt(next.flip(), 0, place(behind))) {
            zero(behind, behind + zerosBehind(behind));
        }
        file.force();
    }

    void rewrite(int from, int to) throws IOException {
        file.rewrite(from, to);
    }

    /** Leaves a segment that no longer changes unread, until one of its entries is needed. */
    void defer(long lastIndex) {
        unreadUpTo = lastIndex;
        deferred = true;
    }

    boolean wasDeferred() {
        return deferred;
    }

    private synchronized void findBatches() throws IOException {
        Cursor cursor = new Cursor(end, MAX_READ_AHEAD, header.size());
        while (unreadUpTo > 0) {
            BatchHeader batch = cursor.header();
            extend(batch.firstIndex(), BatchHeader.SIZE + batch.bytes());
            cursor.skip();
            unreadUpTo = batch.lastIndex() < unreadUpTo ? unreadUpTo : 0;
        }
    }

    /** Records that a batch was written at the end. {@code bytes} includes its header. */
    void extend(long firstIndex, int bytes) {
        int position = end;
        if (position - batchIndex.positions()[batchIndex.count() - 1] >= STRIDE) {
            batchIndex = batchIndex.with(firstIndex, position);
        }
        end = position + bytes;
    }

    /** Forgets the batches from this position on. No other thread may be reading. */
    void shrink(int position) {
        batchIndex = batchIndex.before(position);
        end = position;
        securedEnd = Math.min(securedEnd, position);
    }

    /** Returns the position of a header at or before the batch that holds the entry. */
    int positionBefore(long index) {
        return batchIndex.at(index);
    }

    /** Returns the position of the batch that holds the entry, which must be in this segment. */
    int find(long index) throws IOException {
        Cursor cursor = new Cursor(positionBefore(index), STRIDE);
        while (cursor.header().lastIndex() < index) {
            cursor.skip();
        }
        return cursor.at;
    }

    /** Returns the header at a position that must have one. */
    BatchHeader headerAt(int position) throws IOException {
        return new Cursor(position, BatchHeader.SIZE).header();
    }

    /**
     * Reads entries from {@code from} on, which must be in this segment, up to {@code to}, {@code maxBytes} or the end
     * of the segment. Returns at least one entry.
     */
    Entries read(long from, long to, int maxBytes) throws IOException {
        if (unreadUpTo > 0) {
            findBatches();
        }
        List<Entries> parts = new ArrayList<>();
        Cursor cursor = new Cursor(positionBefore(from), Math.min(maxBytes, MAX_READ_AHEAD) + STRIDE);
        long next = from;
        for (int left = maxBytes;
                next <= to && (left > 0 || parts.isEmpty()) && cursor.at < cursor.stop;
                cursor.skip()) {
            if (cursor.header().lastIndex() >= next) {
                Entries part = cursor.entries().from(next);
                parts.add(part);
                next = part.last().index() + 1;
                left -= part.bytes();
            }
        }
        return Entries.concat(parts).upTo(to).limitedTo(maxBytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    @Override
    public String toString() {
        return name;
    }

    static void writeZeros(Disk.File file, int from, int to) throws IOException {
        for (int at = from; at < to; at += ZEROS.capacity()) {
            file.write(ZEROS.duplicate().limit(Math.min(ZEROS.capacity(), to - at)), at);
        }
    }

    /** Reads from batch to batch, and reads ahead. */
    private final class Cursor {
        private final int stop;
        private final int ahead;
        private int at;
        private int start;
        private ByteBuffer window = ByteBuffer.allocate(0);
        private BatchHeader header;

        Cursor(int at, int ahead) {
            this(at, ahead, end);
        }

        Cursor(int at, int ahead, int stop) {
            this.stop = stop;
            this.at = at;
            this.ahead = ahead;
        }

        BatchHeader header() throws IOException {
            if (header == null) {
                load(BatchHeader.SIZE);
                check(BatchHeader.existsAt(window, at - start, place(at)), "the header of a batch is damaged");
                header = BatchHeader.readAt(window, at - start);
            }
            return header;
        }

        Entries entries() throws IOException {
            byte[] block = new byte[header().bytes()];
            load(BatchHeader.SIZE + block.length);
            check(at + BatchHeader.SIZE + block.length <= start + window.limit(), "the file ends within a batch");
            window.get(at - start + BatchHeader.SIZE, block);
            Entries entries = Entries.validPrefix(block);
            check(entries.bytes() == block.length && entries.count() == header.count(), "an entry is damaged");
            check(entries.first().index() == header.firstIndex(), "the entries belong to another place");
            return entries;
        }

        void skip() throws IOException {
            at += BatchHeader.SIZE + header().bytes();
            header = null;
        }

        private void load(int bytes) throws IOException {
            if (at + bytes > start + window.limit()) {
                window = ByteBuffer.allocate(Math.max(bytes, Math.min(stop - at, ahead)));
                file.readFully(window, at);
                window.flip();
                start = at;
            }
        }

        private void check(boolean intact, String reason) {
            if (!intact) {
                throw new CorruptionException(name, at, reason);
            }
        }
    }
}
