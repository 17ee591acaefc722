package io.balsa.storage;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * Removes old entries from all files of a log. The caller first <em>cuts</em> the log, which continues it in a new
 * file, and drops the segments before the cut at once or hours later.
 *
 * <p>Dropping them is not enough, because their files are reused, and keep their content until it is overwritten. So a
 * cut deletes the files that wait to be reused, and no file from before a cut is reused afterwards. A {@link
 * StorageFullException}, which a lost folder causes too, is only an obstacle of the purge.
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

    /**
     * Begins a cut, which the caller must {@link #endCut end} even if this fails. Any thread may call it.
     *
     * @return the obstacle, if there was one
     */
    public Optional<String> beginCut() {
        return attempt("delete old segments", pool::stopReuse);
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

    /** Lets the files of later segments be reused again. Only the thread that writes the log may call this. */
    public void endCut() {
        pool.resumeReuse(log.last().index());
    }

    /**
     * Checks that the segments before a cut are dropped, and deletes what a crash has left of the record of a
     * truncation. Only the thread that writes the log may call it.
     *
     * @return the obstacle, if there was one
     */
    public Optional<String> confirmDropped(long cut) {
        if (log.base().index() < cut) {
            return Optional.of("a backup or an election has kept old entries; try again");
        }
        return attempt("delete a draft", () -> {
            if (disk.exists(Truncation.FILE + ".tmp")) {
                disk.delete(Truncation.FILE + ".tmp");
                disk.forceDir(Segment.FOLDER);
            }
        });
    }

    /**
     * Deletes the files of the dropped segments, durably. Any thread may call this.
     *
     * @return the obstacle, if there was one
     */
    public Optional<String> deleteDropped() {
        return attempt("drop a segment", () -> {
            boolean more = true;
            while (more) {
                more = pool.removeOneDropped();
            }
        });
    }

    private Optional<String> attempt(String what, SegmentedLog.DiskOperation operation) {
        try {
            log.unlessFull(what, operation);
            return Optional.empty();
        } catch (StorageFullException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /** Keeps the cuts of an earlier process in effect, and returns its mark. */
    PurgeMark continueFrom(PurgeMark mark) {
        mark.cuts().forEach(cut -> pool.reuseOnlyAfter(cut.index()));
        return mark;
    }
}
