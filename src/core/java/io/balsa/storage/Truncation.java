package io.balsa.storage;

import io.balsa.model.Bytes;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A truncation of the log (§5.3) that a crash cannot leave half done.
 *
 * <p>The truncation deletes all later segments and overwrites the rest of the last one with zeros. A batch of which
 * some entries remain is written again with those entries only. A crash may leave any part of this on disk, which would
 * look like damage to synced entries. So the truncation is first recorded in a file of its own, and recovery begins by
 * carrying it out again.
 *
 * @param segment first index of the segment that becomes the last one
 * @param position position in that segment from which everything is overwritten
 * @param kept the batch that is written there before the zeros, with the remaining entries; may be empty
 * @param chain checksum of the header that is then the last one; not recorded in the file
 */
record Truncation(long segment, int position, ByteBuffer kept, int chain) {
    static final String FILE = Segment.FOLDER + "/truncation";
    private static final int MAGIC = 0x42435554;
    private static final int CHECKED_FROM = 8;
    private static final int HEADER = 28;

    /**
     * Creates a truncation that removes an entry of these segments, and all after it. The segment of that entry stays
     * even if it becomes empty, because a purge may wait to drop the ones before it.
     */
    static Truncation at(long index, List<Segment> segments) throws IOException {
        return within(Segment.holding(index, segments), index);
    }

    /** Creates a truncation that removes everything after a segment. */
    static Truncation after(Segment segment, int chain) {
        return new Truncation(segment.firstIndex(), segment.end(), ByteBuffer.allocate(0), chain);
    }

    /** Creates a truncation that removes an entry of this segment, and all after it. */
    static Truncation within(Segment segment, long index) throws IOException {
        int position = segment.find(index);
        BatchHeader batch = segment.headerAt(position);
        Entries kept = index == batch.firstIndex()
                ? Entries.EMPTY
                : segment.read(batch.firstIndex(), index - 1, batch.bytes());
        return within(segment, position, batch, kept);
    }

    /** Creates a truncation that removes a batch and all after it, except the first entries of the batch. */
    static Truncation within(Segment segment, int position, BatchHeader batch, Entries kept) {
        if (kept.isEmpty()) {
            return new Truncation(segment.firstIndex(), position, ByteBuffer.allocate(0), batch.previous());
        }
        long synced = Math.min(batch.syncedThrough(), kept.last().index());
        BatchHeader shorter = new BatchHeader(
                batch.epoch(), batch.firstIndex(), kept.count(), kept.bytes(), synced, batch.previous());
        ByteBuffer out = ByteBuffer.allocate(BatchHeader.SIZE + kept.bytes());
        int chain = shorter.writeTo(out, segment.place(position));
        kept.writeTo(out);
        return new Truncation(segment.firstIndex(), position, out.flip(), chain);
    }

    /**
     * Records the truncation on disk, durably, before anything is removed.
     *
     * @throws StorageFullException when there is no room; nothing was changed
     */
    void record(Disk disk, long storageId) throws IOException {
        disk.replace(FILE, encode(storageId));
    }

    /**
     * Carries out the recorded truncation, durably.
     *
     * @param tail the segment that becomes the last one
     * @param end position in it up to which there may be entries of this log
     */
    void carryOut(Disk disk, Segment tail, int end) throws IOException {
        repeat(disk, tail, end);
        tail.shrink(position);
        if (kept.hasRemaining()) {
            tail.extend(BatchHeader.readAt(kept, 0).firstIndex(), kept.limit());
        }
    }

    /**
     * Finishes a truncation that a crash interrupted. Writes its record again first, because it may exist only in the
     * system's cache.
     *
     * @return whether there was one
     */
    static boolean finish(Disk disk, long storageId) throws IOException {
        if (!disk.exists(FILE)) {
            return false;
        }
        Truncation begun = decode(disk.content(FILE), storageId);
        begun.record(disk, storageId);
        try (Segment tail = Segment.open(disk, Segment.name(begun.segment), storageId)) {
            begun.repeat(disk, tail, tail.header().size());
        }
        return true;
    }

    private void repeat(Disk disk, Segment tail, int end) throws IOException {
        tail.write(kept.duplicate(), position);
        tail.zero(position + kept.limit(), end);
        tail.force();
        for (String name : Segment.names(disk)) {
            if (name.compareTo(tail.name()) > 0) {
                disk.delete(name);
            }
        }
        disk.forceDir(Segment.FOLDER);
        disk.delete(FILE);
        disk.forceDir(Segment.FOLDER);
    }

    /**
     * The announced truncations that are not done yet. The entries from {@link #from} on are still in the files, but no
     * longer part of the log. Any thread may use it.
     */
    static final class Announced {
        private static final long NOTHING = Long.MAX_VALUE;

        private long epoch;
        private long from = NOTHING;

        synchronized void add(long ofEpoch, long index) {
            epoch = ofEpoch;
            from = Math.min(from, index);
        }

        /** Records that all truncations up to this epoch are done. Returns the epoch. */
        synchronized long done(long upToEpoch) {
            from = epoch <= upToEpoch ? NOTHING : from;
            return upToEpoch;
        }

        synchronized long from() {
            return from;
        }
    }

    /**
     * Removes the whole log, because it does not continue a newly installed snapshot (§7). Like any truncation it is
     * recorded first, because a crash could otherwise leave a log with a gap.
     *
     * @param base the last entry that the snapshot includes; the new log begins after it
     * @param segmentBytes size of the first segment of the new log
     */
    record LogReset(EntryId base, int segmentBytes) {
        private static final String FILE = Segment.FOLDER + "/restart";
        private static final int SIZE = 36;

        void record(Disk disk, long storageId) throws IOException {
            ByteBuffer out = ByteBuffer.allocate(SIZE);
            out.putInt(MAGIC).putInt(0).putLong(storageId);
            out.putLong(base.index()).putLong(base.term()).putInt(segmentBytes).flip();
            disk.replace(FILE, out.putInt(4, checksum(out)));
        }

        /**
         * Carries out the recorded reset, durably.
         *
         * @return the only segment of the new log
         */
        Segment carryOut(Disk disk, long storageId, SegmentPool.Spare spare) throws IOException {
            deleteAll(disk);
            Segment first = begin(disk, storageId, spare);
            disk.delete(FILE);
            disk.forceDir(Segment.FOLDER);
            return first;
        }

        /** Creates the first segment of the new log. */
        Segment begin(Disk disk, long storageId, SegmentPool.Spare spare) throws IOException {
            return spare.become(
                    disk, new Segment.Header(segmentBytes, storageId, base, base.index(), 0, spare.isUsed()));
        }

        /** Finishes a reset that a crash interrupted. */
        static void finish(Disk disk, long storageId) throws IOException {
            if (!disk.exists(FILE)) {
                return;
            }
            ByteBuffer in = disk.content(FILE);
            if (in.limit() != SIZE || in.getInt(0) != MAGIC || in.getInt(4) != checksum(in)) {
                throw new CorruptionException(FILE, 0, "this is not a truncation");
            }
            if (in.getLong(8) != storageId) {
                throw new FolderRefusedException(FILE + " belongs to another data folder");
            }
            LogReset begun = new LogReset(new EntryId(in.getLong(16), in.getLong(24)), in.getInt(32));
            begun.record(disk, storageId);
            deleteAll(disk);
            begun.carryOut(disk, storageId, SegmentPool.preallocate(disk, begun.segmentBytes))
                    .close();
        }

        private static void deleteAll(Disk disk) throws IOException {
            for (String name : Segment.names(disk)) {
                disk.delete(name);
            }
            disk.forceDir(Segment.FOLDER);
        }
    }

    private ByteBuffer encode(long storageId) {
        ByteBuffer out = ByteBuffer.allocate(HEADER + kept.limit());
        out.putInt(MAGIC).putInt(0).putLong(storageId).putLong(segment).putInt(position);
        out.put(kept.duplicate()).flip();
        return out.putInt(4, checksum(out));
    }

    private static Truncation decode(ByteBuffer in, long storageId) {
        boolean whole = in.limit() >= HEADER && in.getInt(0) == MAGIC && in.getInt(4) == checksum(in);
        if (!whole) {
            throw new CorruptionException(FILE, 0, "this is not a truncation");
        }
        if (in.getLong(8) != storageId) {
            throw new FolderRefusedException(FILE + " belongs to another data folder");
        }
        return new Truncation(in.getLong(16), in.getInt(24), in.slice(HEADER, in.limit() - HEADER), 0);
    }

    private static int checksum(ByteBuffer bytes) {
        return Bytes.crc32c(bytes.slice(CHECKED_FROM, bytes.limit() - CHECKED_FROM));
    }
}
