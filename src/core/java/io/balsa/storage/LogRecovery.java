package io.balsa.storage;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.TermRanges;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads and checks the log at startup, and makes it durable before the server uses it. The log of a state on disk may
 * be as long as that state, so segments that its snapshot covers are checked only when they are read.
 *
 * <p>The log ends at the first byte that is wrong. If the data from there on was never synced, it is a torn tail and is
 * cut off. If it was known to be synced, the log is corrupt. The highest {@link BatchHeader#syncedThrough} of all
 * intact headers decides which of the two it is. Headers after the damage count too, because a power cut may keep later
 * writes and lose earlier ones. So do {@link LogEnd} and {@link SavedCommit}, by which a log that merely ends too early
 * is corrupt as well. Nothing is cut off a corrupt log.
 *
 * <p>Bytes that can be read may exist only in the system's cache, and after a failed sync even a new sync would not
 * write them to disk. So recovery writes everything above that index again and syncs it.
 */
final class LogRecovery {
    private static final String REPLACE_FOLDER =
            "Move the folder aside and replace it, or run recover if no other node has the data; see"
                    + " backup.md#a-damaged-disk";

    private final Disk disk;
    private final long storageId;
    private final long covered;
    private final SavedCommit committed;
    private final List<Segment> segments = new ArrayList<>();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private TermRanges terms;
    private long epoch;
    private int chain;
    private long syncedThrough;
    private long recordedEnd;
    private Damage damage;
    private Storage.TornTail tornTail;
    private boolean finishedTruncation;

    /**
     * The place where the log is interrupted: what follows is neither zeros nor, in a reused file, its old content.
     *
     * @param offset position of the first byte known to be wrong
     * @param kept intact entries before it in the same batch, not yet added to the log
     * @param cut the truncation to carry out if nothing from there on was known to be synced
     */
    private record Damage(Segment segment, long offset, String reason, Entries kept, Truncation cut) {}

    /**
     * The recovered log, all of it durable.
     *
     * @param terms terms of all entries
     * @param configurations configurations in the log, by index
     * @param epoch highest epoch in any header
     * @param chain checksum of the last header
     * @param recordedThrough highest {@link BatchHeader#syncedThrough} in any header
     */
    record Found(
            long storageId,
            List<Segment> segments,
            TermRanges terms,
            NavigableMap<Long, Configuration> configurations,
            long epoch,
            int chain,
            long recordedThrough) {

        /** An empty log whose first entry will follow {@code base}. */
        static Found emptyAfter(EntryId base, Segment first) {
            long storageId = first.header().storageId();
            TermRanges terms = new TermRanges(base);
            return new Found(storageId, List.of(first), terms, new TreeMap<>(), 0, 0, base.index());
        }
    }

    /** @param covered the index up to which segments may stay unread, because a verified snapshot has their state */
    LogRecovery(Disk disk, long storageId, long covered, SavedCommit committed) {
        this.committed = committed;
        this.covered = covered;
        this.disk = disk;
        this.storageId = storageId;
    }

    /**
     * @throws CorruptionException when entries that were known to be synced are damaged or gone
     * @throws FolderRefusedException when a segment belongs to another folder or was written by a newer version
     */
    SegmentedLog recover(StorageOptions options) throws IOException {
        Truncation.LogReset.finish(disk, storageId);
        finishedTruncation = Truncation.finish(disk, storageId);
        LogEnd logEnd = LogEnd.read(disk, storageId);
        openAll();
        for (int i = 0; i < segments.size(); i++) {
            if (mayDefer(i)) {
                defer(segments.get(i), segments.get(i + 1).header());
            } else {
                read(segments.get(i));
            }
        }
        requireNoLoss(logEnd, segments.get(segments.size() - 1), REPLACE_FOLDER);
        SegmentPool segmentPool = SegmentPool.find(disk, options);
        if (damage != null) {
            cutTornTail();
        }
        rewriteUnsynced();
        disk.forceDir(Segment.FOLDER);
        buffer = ByteBuffer.allocate(0);
        Found found = new Found(storageId, segments, terms, configurations, epoch, chain, recordedThrough());
        SegmentedLog log = new SegmentedLog(disk, options, segmentPool, logEnd, found);
        log.seal();
        log.recordEnd();
        return log;
    }

    /**
     * Checks the newest segment as if it had these bytes, and changes no file.
     *
     * @param nextStep what an operator can do if the committed entry is lost
     * @throws CorruptionException when entries that were known to be synced are damaged or gone
     */
    void checkTail(Segment tail, ByteBuffer bytes, String nextStep) throws IOException {
        terms = new TermRanges(tail.header().base());
        chain = tail.header().previous();
        readBatches(tail, bytes);
        requireNoLoss(LogEnd.read(disk, storageId), tail, nextStep);
    }

    /** Returns the torn tail that was cut off, if there was one. */
    Optional<Storage.TornTail> tornTail() {
        return Optional.ofNullable(tornTail);
    }

    /** Returns whether recovery finished a truncation that a crash had interrupted. */
    boolean finishedTruncation() {
        return finishedTruncation;
    }

    /** Returns the index up to which the log was known to be synced before recovery. */
    long syncedThrough() {
        return Math.max(syncedThrough, recordedEnd);
    }

    /** Returns the highest synced index that a remaining header records. After a cut that header may be gone. */
    private long recordedThrough() {
        return tornTail == null ? syncedThrough : 0;
    }

    private void openAll() throws IOException {
        for (String name : Segment.names(disk)) {
            segments.add(Segment.open(disk, name, storageId));
        }
        if (segments.isEmpty()) {
            throw new CorruptionException(Segment.name(1), 0, "the log is missing");
        }
        terms = new TermRanges(segments.get(0).header().base());
        chain = segments.get(0).header().previous();
        int largest = segments.stream()
                .mapToInt(segment -> segment.header().size())
                .max()
                .orElseThrow();
        buffer = ByteBuffer.allocate(largest);
    }

    /**
     * Returns whether the headers say all that a start must know of a segment: it is synced, and its entries are of one
     * term and covered. The next segment must be covered too, so that a batch with the newest epoch is always read.
     */
    private boolean mayDefer(int position) {
        if (covered == 0 || damage != null || position + 2 >= segments.size()) {
            return false;
        }
        Segment.Header next = segments.get(position + 1).header();
        return follows(segments.get(position).header())
                && segments.get(position + 2).header().base().index() <= covered
                && next.base().term() == terms.last().term()
                && next.syncedThrough() >= next.base().index();
    }

    private void defer(Segment segment, Segment.Header next) {
        segment.defer(next.base().index());
        terms.extendTo(next.base());
        chain = next.previous();
    }

    private void read(Segment segment) throws IOException {
        syncedThrough = Math.max(syncedThrough, segment.header().syncedThrough());
        ByteBuffer bytes = segment.readInto(buffer);
        if (damage == null && !follows(segment.header())) {
            Segment before = segments.get(segments.indexOf(segment) - 1);
            String reason = "the log ends here at " + terms.last() + ", but " + segment + " is there";
            damage = new Damage(before, before.end(), reason, Entries.EMPTY, Truncation.after(before, chain));
        }
        if (damage == null) {
            readBatches(segment, bytes);
        } else {
            findHeaders(segment, bytes, Segment.BODY);
        }
    }

    private boolean follows(Segment.Header header) {
        return header.base().equals(terms.last()) && header.previous() == chain;
    }

    private void readBatches(Segment segment, ByteBuffer bytes) {
        int at = Segment.BODY;
        while (damage == null && BatchHeader.existsAt(bytes, at, segment.place(at))) {
            readBatch(segment, bytes, at);
            at = segment.end();
        }
        if (damage == null && !isEndOfLog(segment, bytes, at)) {
            damage = damageAtEnd(segment, "neither a batch nor the end of the log");
        }
        if (damage != null) {
            findHeaders(segment, bytes, at);
        }
    }

    /** Returns whether the segment holds nothing of this log from this position on. */
    private boolean isEndOfLog(Segment segment, ByteBuffer bytes, int at) {
        return segment.header().reused()
                ? isZero(bytes, at, at + segment.zerosBehind(at)) && !findHeaders(segment, bytes, at)
                : isZero(bytes, at, bytes.limit());
    }

    private void readBatch(Segment segment, ByteBuffer bytes, int at) {
        BatchHeader batch = BatchHeader.readAt(bytes, at);
        syncedThrough = Math.max(syncedThrough, batch.syncedThrough());
        int body = at + BatchHeader.SIZE;
        boolean continues = batch.previous() == chain
                && batch.epoch() >= epoch
                && batch.firstIndex() == terms.last().index() + 1
                && batch.bytes() <= bytes.limit() - body;
        if (!continues) {
            damage = damageAtEnd(segment, "a batch that does not continue the log");
            return;
        }
        Entries entries = intactEntries(Arrays.copyOfRange(bytes.array(), body, body + batch.bytes()), batch);
        if (entries.count() < batch.count()) {
            Truncation cut = Truncation.within(segment, at, batch, entries);
            damage = new Damage(segment, body + entries.bytes(), "an entry is damaged", entries, cut);
            return;
        }
        addToLog(entries);
        epoch = batch.epoch();
        chain = BatchHeader.checksumAt(bytes, at);
        segment.extend(batch.firstIndex(), BatchHeader.SIZE + batch.bytes());
    }

    private void addToLog(Entries entries) {
        terms.append(entries);
        entries.forEachConfiguration(configurations::put);
    }

    private Entries intactEntries(byte[] block, BatchHeader batch) {
        Entries entries = Entries.validPrefix(block);
        boolean follow = !entries.isEmpty()
                && entries.first().index() == batch.firstIndex()
                && entries.first().term() >= terms.last().term();
        return follow ? entries : Entries.EMPTY;
    }

    private Damage damageAtEnd(Segment segment, String reason) {
        Truncation cut = new Truncation(segment.firstIndex(), segment.end(), ByteBuffer.allocate(0), chain);
        return new Damage(segment, segment.end(), reason, Entries.EMPTY, cut);
    }

    /**
     * Searches for headers after the end of the log. They do not continue the log, but their synced index was true when
     * they were written. Returns whether there are any.
     */
    private boolean findHeaders(Segment segment, ByteBuffer bytes, int from) {
        boolean found = false;
        for (int at = BatchHeader.find(bytes, from); at >= 0; at = BatchHeader.find(bytes, at + 1)) {
            if (BatchHeader.existsAt(bytes, at, segment.place(at))) {
                found = true;
                syncedThrough =
                        Math.max(syncedThrough, BatchHeader.readAt(bytes, at).syncedThrough());
            }
        }
        return found;
    }

    /** Compares the intact entries with all that the folder knows about its log. */
    private void requireNoLoss(LogEnd logEnd, Segment newest, String nextStep) {
        recordedEnd = logEnd.index();
        Damage end = damage == null ? damageAtEnd(newest, "") : damage;
        TermRanges intact = new TermRanges(terms);
        if (!end.kept().isEmpty()) {
            intact.append(end.kept());
        }
        long lost = intact.last().index() + 1;
        if (damage != null && lost <= syncedThrough()) {
            throw new CorruptionException(
                    end.segment().name(),
                    end.offset(),
                    end.reason() + "; entry " + lost + " is lost, and the log was synced up to " + syncedThrough());
        }
        logEnd.requireReachedBy(intact.last().index(), newest);
        committed.lossIn(intact).ifPresent(loss -> {
            throw new CorruptionException(end.segment().name(), end.offset(), loss + ". " + nextStep);
        });
    }

    private void cutTornTail() throws IOException {
        long lost = terms.last().index() + damage.kept().count() + 1;
        Segment tail = damage.segment();
        while (segments.get(segments.size() - 1) != tail) {
            segments.remove(segments.size() - 1).close();
        }
        damage.cut().record(disk, storageId);
        damage.cut().carryOut(disk, tail, tail.header().size());
        addToLog(damage.kept());
        if (!damage.kept().isEmpty()) {
            // The kept entries are in a batch of this epoch, so no batch of an older epoch may follow.
            epoch = BatchHeader.readAt(damage.cut().kept(), 0).epoch();
        }
        chain = damage.cut().chain();
        tornTail = new Storage.TornTail(tail.name(), damage.offset(), damage.reason(), lost);
    }

    /**
     * Writes everything that may exist only in the system's cache again, and syncs it. Also clears the rest of a reused
     * file: it may hold entries of a batch that has lost its header, and a later torn batch could be completed by them.
     */
    private void rewriteUnsynced() throws IOException {
        Segment tail = segments.get(segments.size() - 1);
        if (tail.header().reused()) {
            tail.zero(tail.end(), tail.header().size());
        }
        long first = syncedThrough + 1;
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            boolean holdsFirst = segment.firstIndex() <= first;
            int end = segment.end() + segment.zerosBehind(segment.end());
            segment.rewrite(holdsFirst ? segment.positionBefore(first) : Segment.BODY, end);
            segment.force();
            if (holdsFirst) {
                return;
            }
        }
    }

    private static boolean isZero(ByteBuffer bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES && bytes.getLong(at) == 0) {
            at += Long.BYTES;
        }
        while (at < to && bytes.get(at) == 0) {
            at++;
        }
        return at == to;
    }
}
