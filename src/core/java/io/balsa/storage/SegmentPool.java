package io.balsa.storage;

import io.balsa.model.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files for future segments: the next one, prepared ahead of time, and the files of dropped segments (§7), which
 * are reused. A new file takes two writes for each byte of the log, because it is filled with zeros first. A reused
 * file takes one, and the file system has nothing to allocate or free.
 *
 * <p>The old content of a reused file is never taken for part of the log. The checksum of each header includes the
 * first index of its segment ({@link BatchHeader#existsAt}), and a dropped segment always began at a lower index than
 * any later one.
 *
 * <p>Any thread may use it. A thread that takes a spare while the log is written must hold this object's monitor until
 * the file is renamed to a segment. Until then the file has the name under which the next spare would be prepared.
 */
final class SegmentPool {
    private static final String NEXT = Segment.FOLDER + "/spare";
    private static final Pattern USED = Pattern.compile("(\\d{20})\\.old");
    private static final int PIECE = 256 << 10;

    /** Bytes that stay free for files that a server always needs: term and vote, and a truncation. */
    static final long RESERVE = 1 << 20;

    private final Disk disk;
    private final StorageOptions options;
    private final Deque<Used> used = new ArrayDeque<>();
    private final Queue<Segment> dropped = new ConcurrentLinkedQueue<>();
    private volatile Spare next;

    /** The number of cuts that are under way, during which no file is reused; see {@link LogPurge}. */
    private int cutting;

    /** The last entry before the newest cut. No file that has had an entry up to it is reused. */
    private long cut;

    /**
     * The file of a dropped segment.
     *
     * @param firstIndex the first index of that segment
     */
    private record Used(String name, long firstIndex) {}

    /**
     * A durable file under the name {@code spare}, ready to become a segment.
     *
     * @param usedFrom the first index of the segment that the file was before; 0 for a new file, which holds only zeros
     */
    record Spare(Disk.File file, long usedFrom) {

        boolean isUsed() {
            return usedFrom > 0;
        }

        /**
         * Turns the file into a segment. Makes the header durable first, then the name.
         *
         * @throws StorageFullException when there is no room; the file has then been deleted
         */
        Segment become(Disk disk, Segment.Header header) throws IOException {
            long firstIndex = header.base().index() + 1;
            Invariant.check(
                    usedFrom < firstIndex, "a segment from %s on in the file of one from %s on", firstIndex, usedFrom);
            Segment segment = new Segment(file, header);
            try {
                segment.writeHeader();
                disk.rename(NEXT, segment.name());
            } catch (StorageFullException e) {
                file.close();
                disk.delete(NEXT);
                throw e;
            }
            disk.forceDir(Segment.FOLDER);
            return segment;
        }
    }

    private SegmentPool(Disk disk, StorageOptions options) {
        this.disk = disk;
        this.options = options;
    }

    /** Loads the reusable files of the folder. Deletes a spare, because it may be half prepared. */
    static SegmentPool find(Disk disk, StorageOptions options) throws IOException {
        deleteNext(disk);
        SegmentPool found = new SegmentPool(disk, options);
        for (String plain : disk.list(Segment.FOLDER)) {
            Matcher match = USED.matcher(plain);
            if (match.matches() && !LogEnd.WITNESS.endsWith(plain)) {
                found.keepOrDelete(new Used(Segment.FOLDER + "/" + plain, Long.parseLong(match.group(1))));
            }
        }
        return found;
    }

    /**
     * Creates a durable file of zeros.
     *
     * @throws StorageFullException when there is no room; the file has then been deleted
     */
    static Spare preallocate(Disk disk, int size) throws IOException {
        deleteNext(disk);
        if (disk.room() < size + RESERVE) {
            throw new StorageFullException("no room for a segment of " + size + " bytes");
        }
        Disk.File file = disk.open(NEXT);
        try {
            Segment.writeZeros(file, 0, size);
            file.force();
        } catch (StorageFullException e) {
            file.close();
            disk.delete(NEXT);
            throw e;
        }
        disk.forceDir(Segment.FOLDER);
        return new Spare(file, 0);
    }

    boolean isReady() {
        return next != null;
    }

    /**
     * Prepares the next file. Reads a reused file completely, so that it is in the system's cache: otherwise a write to
     * part of a block would have to wait until the rest of the block was read.
     */
    synchronized void prepare() throws IOException {
        freeRoom();
        if (next == null) {
            next = nextFile();
            readIntoCache(next);
        }
    }

    private void readIntoCache(Spare spare) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.min(options.segmentBytes(), PIECE));
        try {
            for (long at = 0; spare.isUsed() && at < options.segmentBytes(); at += PIECE) {
                spare.file().readFully(buffer.clear(), at);
            }
        } catch (CorruptionException unreadable) {
            next = null; // nothing in the file is needed
            spare.file().close();
            deleteNext(disk);
        }
    }

    /**
     * Returns the next file, or a new one if {@code size} is larger than a normal segment.
     *
     * @throws StorageFullException when there is no room. Reusable files may have been deleted; nothing else was
     *     changed
     */
    synchronized Spare take(int size) throws IOException {
        if (size > options.segmentBytes()) {
            return preallocateLarger(size);
        }
        Spare taken = next == null ? nextFile() : next;
        next = null;
        return taken;
    }

    /** Accepts a segment that is no longer part of the log. {@link #removeOneDropped} removes its file. */
    void drop(Segment segment) {
        dropped.add(segment);
    }

    /**
     * Deletes the first of the dropped segments, or keeps its file for reuse. This is durable on return, so the
     * segments disappear in order and a crash leaves no gap in the log.
     *
     * @return whether there are more dropped segments
     */
    synchronized boolean removeOneDropped() throws IOException {
        Segment segment = dropped.peek();
        if (segment == null) {
            return false;
        }
        segment.close();
        if (!isReusable(segment.firstIndex(), segment.header().size()) || !keepsForReuse(segment)) {
            disk.delete(segment.name());
        }
        dropped.remove();
        freeRoom();
        disk.forceDir(Segment.FOLDER);
        return !dropped.isEmpty();
    }

    /**
     * Renames a segment so that its file can be reused. Returns false when the disk has no room even for a new name.
     */
    private boolean keepsForReuse(Segment segment) throws IOException {
        Used aside = new Used(segment.name().replace(".log", ".old"), segment.firstIndex());
        try {
            disk.rename(segment.name(), aside.name());
        } catch (StorageFullException e) {
            return false;
        }
        used.add(aside);
        return true;
    }

    /** Deletes all files that have been segments, durably, and keeps no more of them until {@link #resumeReuse}. */
    synchronized void stopReuse() throws IOException {
        cutting++;
        while (!used.isEmpty()) {
            disk.delete(used.element().name());
            used.remove();
        }
        if (next != null && next.isUsed()) {
            next.file().close();
            next = null;
            deleteNext(disk);
        }
        disk.forceDir(Segment.FOLDER);
    }

    /** Ends one {@link #stopReuse}, for the segments after this entry. */
    synchronized void resumeReuse(long after) {
        cutting--;
        reuseOnlyAfter(after);
    }

    synchronized void reuseOnlyAfter(long index) {
        cut = Math.max(cut, index);
    }

    /** Closes all dropped segments, whose files were deleted already. */
    synchronized void forgetDropped() throws IOException {
        for (Segment segment = dropped.poll(); segment != null; segment = dropped.poll()) {
            segment.close();
        }
    }

    synchronized void close() throws IOException {
        for (Segment segment : dropped) {
            segment.close();
        }
        if (next != null) {
            next.file().close();
            next = null;
        }
    }

    private Spare nextFile() throws IOException {
        return used.isEmpty() ? preallocate(disk, options.segmentBytes()) : reuseOldest();
    }

    /**
     * Takes the oldest reusable file as the next one. Makes the new name durable at once, so that no power cut leaves
     * the file with two names.
     */
    private Spare reuseOldest() throws IOException {
        Used first = used.element();
        disk.rename(first.name(), NEXT);
        used.remove();
        disk.forceDir(Segment.FOLDER);
        return new Spare(disk.open(NEXT), first.firstIndex());
    }

    /** Creates a larger file instead of the prepared one. Deletes reusable files when it needs their room. */
    private Spare preallocateLarger(int size) throws IOException {
        while (!used.isEmpty() && disk.room() < size + RESERVE) {
            disk.delete(used.remove().name());
        }
        if (next != null) {
            next.file().close();
            next = null;
        }
        return preallocate(disk, size);
    }

    /** Deletes reusable files while the disk has little room, which snapshots and other programs may need. */
    private void freeRoom() throws IOException {
        while (!used.isEmpty() && disk.room() < options.reuseBytes()) {
            disk.delete(used.removeLast().name());
        }
    }

    private void keepOrDelete(Used file) throws IOException {
        if (isReusable(file.firstIndex(), sizeOf(file.name()))) {
            used.add(file);
        } else {
            disk.delete(file.name());
        }
    }

    private boolean isReusable(long firstIndex, long size) {
        return cutting == 0
                && firstIndex > cut
                && size == options.segmentBytes()
                && (used.size() + 1L) * size <= options.reuseBytes();
    }

    private long sizeOf(String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            return file.size();
        }
    }

    private static void deleteNext(Disk disk) throws IOException {
        if (disk.exists(NEXT)) {
            disk.delete(NEXT);
        }
    }
}
