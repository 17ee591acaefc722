package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.TermRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The log on disk (Figure 2, {@code log[]}; §5.3), as a sequence of {@link Segment}s.
 *
 * <p>One thread appends, syncs and truncates. Any thread may call {@link #read}, {@link #prepareSpare} and {@link
 * #removeOneDropped}. Appended entries are readable at once, and durable when {@link #sync} has returned. After one
 * failed write or sync, every further call that writes fails with a {@link StorageException}.
 */
@InternalApi
public final class SegmentedLog {
    private final Disk disk;
    private final StorageOptions options;
    private final long storageId;
    private final SegmentPool segmentPool;
    private final LogEnd logEnd;

    /** The read lock is held while files are read, the write lock while entries or segments are removed. */
    private final ReadWriteLock truncation = new ReentrantReadWriteLock();

    private final Truncation.Announced announced = new Truncation.Announced();
    private LogRecovery.Found found;
    private volatile List<Segment> segments;
    private volatile EntryId last;
    private volatile StorageException failure;
    private volatile long keptFrom = Long.MAX_VALUE;
    private final WriteBuffer buffer = new WriteBuffer();
    private long epoch;
    private int chain;
    private long syncedThrough;
    private long recordedThrough;
    private boolean dirty;

    /** End of a batch that was written only in part, because there was no room; 0 if there is none. */
    private int partialWriteEnd;

    interface DiskOperation {
        void run() throws IOException;
    }

    SegmentedLog(
            Disk disk, StorageOptions options, SegmentPool segmentPool, LogEnd logEnd, LogRecovery.Found recovered) {
        this.disk = disk;
        this.segmentPool = segmentPool;
        this.logEnd = logEnd;
        this.options = options;
        this.storageId = recovered.storageId();
        this.epoch = recovered.epoch() + 1;
        begin(recovered);
    }

    private void begin(LogRecovery.Found beginning) {
        found = beginning;
        segments = List.copyOf(found.segments());
        last = found.terms().last();
        chain = found.chain();
        dirty = false;
        partialWriteEnd = 0;
        syncedThrough = last.index();
        recordedThrough = found.recordedThrough();
    }

    /** Returns the last appended entry, {@link EntryId#NONE} when there is none. */
    public EntryId last() {
        return last;
    }

    /** Returns the index of the oldest entry in the log; in an empty log, the index that the first entry will get. */
    public long firstIndex() {
        return base().index() + 1;
    }

    /**
     * Returns the id of the entry before the oldest one in the log, {@link EntryId#NONE} when no entry was ever
     * dropped.
     */
    public EntryId base() {
        return segments.get(0).header().base();
    }

    /** Returns the terms of all recovered entries. Later appends and truncations are not included. */
    public TermRanges terms() {
        return new TermRanges(found.terms());
    }

    /** Returns the configurations in the recovered log, by index. Later appends and truncations are not included. */
    public NavigableMap<Long, Configuration> configurations() {
        return Collections.unmodifiableNavigableMap(found.configurations());
    }

    /** Returns the epoch, a number that every truncation increases. After opening it is higher than any on disk. */
    public long epoch() {
        return epoch;
    }

    /**
     * Appends blocks, which must follow the last entry, as one batch in one write. They are durable after the next
     * {@link #sync}.
     *
     * @param epoch epoch of the log in which they are appended
     * @throws StorageFullException when there is no room for them or for a new segment; the log is then unchanged
     */
    public void append(long epoch, List<Entries> blocks) throws StorageFullException {
        checkWorking();
        clearPartialWrite();
        BatchHeader batch = header(epoch, blocks);
        // A segment always keeps room for a seal after the last batch.
        int size = BatchHeader.SIZE + batch.bytes() + BatchHeader.SIZE;
        if (!tail().hasRoomFor(size)) {
            roll(size);
            batch = header(epoch, blocks);
        }
        write(batch, blocks);
        last = blocks.get(blocks.size() - 1).last();
    }

    /** Makes all appended entries durable. Does nothing when {@link StorageOptions#sync} is off. */
    public void sync() {
        checkWorking();
        if (dirty && options.sync()) {
            attempt("sync the log", tail()::force);
            dirty = false;
            syncedThrough = last.index();
            recordNewSegment();
        }
    }

    /** Returns the bytes that a {@link RedoLog} must sync in place of {@link #sync}; empty when it cannot. */
    public Optional<SegmentBytes> takeUnsynced(int maxBytes) {
        checkWorking();
        try {
            return isUnrecorded(tail()) ? Optional.empty() : tail().takeUnsynced(maxBytes);
        } catch (IOException e) {
            throw failed("cannot read the log", e);
        }
    }

    /** Records in {@link LogEnd} how far the log is synced, so that a start notices if it has become shorter. */
    public void recordEnd() {
        checkWorking();
        attempt("record the end of the log", () -> logEnd.record(syncedThrough));
    }

    /** Records the end once for each segment, before any entry of it is acknowledged. */
    private void recordNewSegment() {
        if (isUnrecorded(Segment.holding(syncedThrough, segments))) {
            recordEnd();
        }
    }

    private boolean isUnrecorded(Segment segment) {
        return segment.firstIndex() > firstIndex() && segment.firstIndex() > logEnd.index();
    }

    /**
     * Writes a seal: an empty batch that records how far the log is synced, so that recovery knows damage up to there
     * to be corruption. The seal itself is not synced. Does nothing when the index was recorded already, or when the
     * disk is full: the next batch records it too.
     */
    public void seal() {
        checkWorking();
        if (recordedThrough < syncedThrough && tail().hasRoomFor(BatchHeader.SIZE)) {
            try {
                clearPartialWrite();
                write(new BatchHeader(epoch, last.index() + 1, 0, 0, syncedThrough, chain), List.of());
            } catch (StorageFullException e) {
                return; // the next append reports it
            }
        }
    }

    /**
     * Announces a truncation. Until it is done, {@link #read} returns nothing from {@code index} on, because those
     * entries are still in the files but no longer in the log. Any thread may call this, but only one at a time.
     */
    public void announceTruncation(long epoch, long index) {
        announced.add(epoch, index);
    }

    /**
     * Removes the entry at {@code index} and all after it (§5.3). On return the truncation is durable, and so are all
     * earlier entries.
     *
     * @param epoch epoch of the log from now on
     * @throws StorageFullException when there is no room to record the truncation; nothing was removed
     */
    public void truncateFrom(long epoch, long index) throws StorageFullException {
        checkWorking();
        Invariant.check(index >= firstIndex(), "entry %s is not in the log from %s on", index, firstIndex());
        clearPartialWrite();
        exclusively("truncate the log", () -> {
            if (index <= last.index()) {
                cutAt(index);
            }
            this.epoch = announced.done(Math.max(epoch, this.epoch));
        });
    }

    /**
     * Removes all entries, and lets the log begin after {@code base}, where a durable snapshot ends (§7). This is
     * durable on return. When the disk is full, the log is unchanged.
     */
    public void restart(long epoch, EntryId base) throws StorageFullException {
        checkWorking();
        Invariant.check(base.index() >= base().index(), "a log after %s would begin after %s", base(), base);
        synchronized (segmentPool) {
            prepareSpare();
            Truncation.LogReset logReset = new Truncation.LogReset(base, options.segmentBytes());
            exclusively("reset the log", () -> {
                logEnd.forgetFrom(1);
                logReset.record(disk, storageId);
                attempt("reset the log", () -> {
                    List<Segment> gone = segments;
                    SegmentPool.Spare spare = segmentPool.take(options.segmentBytes());
                    begin(LogRecovery.Found.emptyAfter(base, logReset.carryOut(disk, storageId, spare)));
                    Segment.close(gone);
                    segmentPool.forgetDropped();
                });
                this.epoch = announced.done(Math.max(epoch, this.epoch));
            });
        }
    }

    /**
     * Drops the oldest segments whose entries are all covered by a durable snapshot up to {@code index} (§7), but keeps
     * {@code keepBytes} of the log. {@link #removeOneDropped} removes their files.
     */
    public void compact(long index, long keepBytes) {
        checkWorking();
        truncation.writeLock().lock();
        try {
            while (Segment.canDropFirst(segments, Math.min(index, keptFrom - 1), keepBytes)) {
                segmentPool.drop(segments.get(0));
                segments = List.copyOf(segments.subList(1, segments.size()));
            }
        } finally {
            truncation.writeLock().unlock();
        }
    }

    /** Makes {@link #compact} keep the entries from this index on, until the next call. Any thread may call this. */
    public void keepFrom(long index) {
        truncation.readLock().lock(); // waits for a compaction that has begun
        try {
            keptFrom = index;
        } finally {
            truncation.readLock().unlock();
        }
    }

    /**
     * Deletes the oldest dropped segment, or keeps its file for reuse.
     *
     * @return whether there are more dropped segments
     */
    public boolean removeOneDropped() {
        try {
            return segmentPool.removeOneDropped();
        } catch (StorageFullException refused) {
            return false; // the folder is lost or full; the next compaction tries again
        } catch (IOException e) {
            throw failed("cannot drop a segment", e);
        }
    }

    /**
     * Reads entries from {@code fromIndex} to {@code toIndex}, both included. Returns as many as fit into {@code
     * maxBytes} and are in one segment, but at least one; none when the log does not have the first one.
     *
     * @throws CorruptionException when an entry is damaged
     */
    public Entries read(long fromIndex, long toIndex, int maxBytes) {
        truncation.readLock().lock();
        try {
            long end = Math.min(Math.min(toIndex, last.index()), announced.from() - 1);
            return fromIndex > end || fromIndex < firstIndex()
                    ? Entries.EMPTY
                    : Segment.holding(fromIndex, segments).read(fromIndex, end, maxBytes);
        } catch (IOException e) {
            throw new StorageException("cannot read the log", e);
        } finally {
            truncation.readLock().unlock();
        }
    }

    /**
     * Returns the index after the segment of an entry, if the start has left that segment unread. The next start would
     * not see damage in it either. Returns the first index of the log if the segment has been dropped meanwhile.
     */
    public OptionalLong afterDeferred(long index) {
        return Segment.afterDeferred(index, segments);
    }

    /** Returns whether the current segment is half full and the next one is not prepared. */
    public boolean wantsSpare() {
        return !segmentPool.isReady() && tail().end() > tail().header().size() / 2;
    }

    /**
     * Prepares the file of the next segment, so that the writer does not have to wait for it.
     *
     * @throws StorageFullException when there is no room; {@link #append} tries again when it needs the segment
     */
    public void prepareSpare() throws StorageFullException {
        unlessFull("prepare a segment", segmentPool::prepare);
    }

    /** Begins a segment, so that {@link #compact} can drop all present entries. A new, empty one stays. */
    void beginSegment() throws StorageFullException {
        checkWorking();
        clearPartialWrite();
        if (tail().firstIndex() <= last.index() || tail().header().reused()) {
            roll(0);
        }
    }

    /** Returns the index before each segment, and then that of the last entry. Any thread may call this. */
    public long[] bounds() {
        return Segment.bounds(last.index(), segments);
    }

    public LogPurge purge() {
        return new LogPurge(this, segmentPool, disk);
    }

    List<Segment> segments() {
        return segments;
    }

    void close() throws IOException {
        exclusively("close the log", () -> Segment.close(segments));
        segmentPool.close();
    }

    private Segment tail() {
        return segments.get(segments.size() - 1);
    }

    private BatchHeader header(long epoch, List<Entries> blocks) {
        Invariant.check(epoch >= this.epoch, "epoch %s has ended, the current one is %s", epoch, this.epoch);
        this.epoch = epoch;
        return BatchHeader.of(epoch, last.index() + 1, blocks, syncedThrough).after(chain);
    }

    /**
     * Writes a batch at the end. Most disks need no room for this, because the segment was filled before. Disks that
     * never write in place, and disks whose quota was lowered, may still be full.
     */
    private void write(BatchHeader batch, List<Entries> blocks) throws StorageFullException {
        Segment tail = tail();
        int size = BatchHeader.SIZE + batch.bytes();
        int zeros = tail.zerosBehind(tail.end() + size);
        ByteBuffer out = buffer.cleared(size + zeros);
        int checksum = batch.writeTo(out, tail.place(tail.end()));
        for (Entries block : blocks) {
            block.writeTo(out);
        }
        out.put(new byte[zeros]);
        partialWriteEnd = tail.end() + size + zeros;
        unlessFull("write to the log", () -> tail.write(out.flip(), tail.end()));
        partialWriteEnd = 0;
        tail.extend(batch.firstIndex(), size);
        chain = checksum;
        // Even a seal makes the log dirty: the next segment is chained to it, so it must be on disk before that segment
        // begins.
        dirty = true;
        recordedThrough = Math.max(recordedThrough, batch.syncedThrough());
    }

    private void clearPartialWrite() throws StorageFullException {
        if (partialWriteEnd > 0) {
            unlessFull("write to the log", () -> tail().zero(tail().end(), partialWriteEnd));
            partialWriteEnd = 0;
            dirty = true;
        }
    }

    /**
     * Begins a new segment. Syncs the old one first, so that a torn tail is always in the last segment. Holds the
     * pool's monitor, because the new file has the name of the next spare until it is renamed.
     */
    private void roll(int batchSize) throws StorageFullException {
        int size = Math.max(options.segmentBytes(), Segment.BODY + batchSize);
        synchronized (segmentPool) {
            SegmentPool.Spare spare = spare(size);
            sync();
            unlessFull("start a segment", () -> {
                Segment before = tail();
                // An empty segment has the same name as the next one, which replaces it. It can hold nothing but a
                // seal.
                boolean empty = before.firstIndex() > last.index();
                int previous = empty ? before.header().previous() : chain;
                Segment.Header header =
                        new Segment.Header(size, storageId, last, syncedThrough, previous, spare.isUsed());
                List<Segment> more = new ArrayList<>(segments);
                more.add(spare.become(disk, header));
                if (empty) {
                    more.remove(before);
                    before.close();
                }
                chain = previous;
                segments = List.copyOf(more);
                recordedThrough = syncedThrough;
            });
        }
    }

    private SegmentPool.Spare spare(int size) throws StorageFullException {
        SegmentPool.Spare[] taken = new SegmentPool.Spare[1];
        unlessFull("prepare a segment", () -> taken[0] = segmentPool.take(size));
        return taken[0];
    }

    private void cutAt(long index) throws IOException {
        EntryId newLast = index == firstIndex()
                ? base()
                : Segment.holding(index - 1, segments)
                        .read(index - 1, index - 1, 1)
                        .last();
        Truncation cut = Truncation.at(index, segments);
        logEnd.forgetFrom(index);
        cut.record(disk, storageId);
        attempt("truncate the log", () -> {
            dropAfter(cut.segment());
            cut.carryOut(disk, tail(), tail().end());
        });
        chain = cut.chain();
        last = newLast;
        dirty = false;
        syncedThrough = options.sync() ? last.index() : Math.min(syncedThrough, last.index());
        recordedThrough = 0; // the header with the highest index may have been removed
        recordNewSegment();
    }

    private void dropAfter(long firstIndex) throws IOException {
        List<Segment> left = new ArrayList<>(segments);
        while (left.get(left.size() - 1).firstIndex() > firstIndex) {
            left.remove(left.size() - 1).close();
        }
        segments = List.copyOf(left);
    }

    private void checkWorking() {
        if (failure != null) {
            throw failure;
        }
    }

    private void attempt(String what, DiskOperation operation) {
        try {
            operation.run();
        } catch (IOException e) {
            throw failed("cannot " + what, e);
        }
    }

    /** Runs an operation while no thread reads the log. */
    private void exclusively(String what, DiskOperation operation) throws StorageFullException {
        truncation.writeLock().lock();
        try {
            unlessFull(what, operation);
        } finally {
            truncation.writeLock().unlock();
        }
    }

    /** Like {@link #attempt}, but does not count a full disk as a failure. */
    void unlessFull(String what, DiskOperation operation) throws StorageFullException {
        try {
            operation.run();
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException e) {
            throw failed("cannot " + what, e);
        }
    }

    private StorageException failed(String message, IOException cause) {
        failure = new StorageException(message, cause);
        return failure;
    }
}
