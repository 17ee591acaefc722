package io.balsa.storage;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * Removes old entries from all files of a log. Dropping their segments is not enough, because the files are reused, and
 * keep their content until it is overwritten. So no file is reused from {@link #begin} to {@link #end}. In between, the
 * caller begins a segment, and drops all earlier ones. A {@link StorageFullException}, which a lost folder causes too,
 * ends only the purge.
 */
@InternalApi
public final class LogPurge {

    private final SegmentedLog log;
    private final SegmentPool pool;
    private final Disk disk;

    LogPurge(SegmentedLog log, SegmentPool pool, Disk disk) {
        this.log = log;
        this.pool = pool;
        this.disk = disk;
    }

    /** Any thread may call this. */
    public void begin(long run) throws StorageFullException {
        log.unlessFull("delete old segments", () -> pool.stopReuse(run));
    }

    /** Only the thread that writes the log may call this. Returns false when there is no room for a segment. */
    public boolean beginSegment() {
        try {
            log.beginSegment();
            return true;
        } catch (StorageFullException full) {
            return false;
        }
    }

    /** Returns whether no segment that is left has bytes of an entry up to this index. */
    public boolean hasDropped(long index) {
        return log.base().index() >= index
                && log.segments().stream().noneMatch(segment -> segment.header().reused());
    }

    /**
     * Deletes what a crash has left of the record of a truncation. Only the thread that writes the log may call it.
     *
     * @return the obstacle, if there was one
     */
    public Optional<String> deleteDraft() {
        try {
            log.unlessFull("delete a draft", () -> {
                if (disk.exists(Truncation.FILE + ".tmp")) {
                    disk.delete(Truncation.FILE + ".tmp");
                    disk.forceDir(Segment.FOLDER);
                }
            });
            return Optional.empty();
        } catch (StorageFullException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /** Deletes the files of the dropped segments, durably. Any thread may call this. */
    public void end(long run) throws StorageFullException {
        log.unlessFull("drop a segment", () -> {
            boolean more = true;
            while (more) {
                more = pool.removeOneDropped();
            }
        });
        pool.resumeReuse(run);
    }
}
