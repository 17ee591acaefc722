package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import io.balsa.storage.RedoLog;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** The place of a node's redo log. It counts the shards that depend on the file. Any thread may use it. */
@InternalApi
public final class RedoFolder {
    private final String name;
    private final Disk disk;
    private final int segmentBytes;
    private final LongSupplier newId;
    private final AtomicInteger marks = new AtomicInteger();
    private volatile boolean isCreated;

    /**
     * @param name of the folder, which is beside those of the shards
     * @param segmentBytes the node's size of a segment
     */
    public RedoFolder(String name, Disk disk, int segmentBytes, LongSupplier newId) {
        this.name = name;
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.newId = newId;
    }

    String name() {
        return name;
    }

    Disk disk() {
        return disk;
    }

    RedoLog create() throws IOException {
        RedoLog log = RedoLog.create(disk, newId.getAsLong(), segmentBytes);
        isCreated = true;
        return log;
    }

    void beforeMarking() {
        marks.incrementAndGet();
    }

    void afterUnmarking() {
        marks.decrementAndGet();
    }

    /** Deletes the redo log after all its actors have stopped, unless a shard could not complete its folder. */
    public void deleteIfUnused() throws IOException {
        if (isCreated && marks.get() == 0) {
            RedoLog.delete(disk);
        }
    }
}
