package io.balsa.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that is written from beginning to end and synced after every {@value #STEP} bytes. One sync of a large file at
 * its end would keep the disk busy for so long that the syncs of the log would have to wait.
 */
final class PeriodicSyncFile implements Closeable {
    /**
     * The bytes between two syncs. A sync of the log may have to wait for one such step, and smaller steps would slow
     * down a disk whose syncs take long.
     */
    private static final long STEP = 2 << 20;

    private final Disk.File file;
    private long position;
    private long synced;

    /** Whether a sync of the bytes from {@link #synced} on may have failed, so that no later one would write them. */
    private boolean doubtful;

    PeriodicSyncFile(Disk.File file) {
        this(file, 0);
    }

    /** Continues a file that has so many bytes already. */
    PeriodicSyncFile(Disk.File file, long position) {
        this.file = file;
        this.position = position;
        this.synced = position;
    }

    /** Continues a file of which an earlier attempt has left so many bytes, whatever has ended that attempt. */
    static PeriodicSyncFile resuming(Disk.File file, long position) {
        PeriodicSyncFile resumed = new PeriodicSyncFile(file);
        resumed.position = position;
        resumed.doubtful = position > 0;
        return resumed;
    }

    /** Returns how many bytes were written. */
    long position() {
        return position;
    }

    void write(ByteBuffer bytes) throws IOException {
        int length = bytes.remaining();
        file.write(bytes, position);
        position += length;
        if (position - synced >= STEP) {
            force();
        }
    }

    /** Makes all written bytes durable. */
    void force() throws IOException {
        if (doubtful) {
            file.rewrite(synced, position);
        }
        doubtful = true;
        file.force();
        doubtful = false;
        synced = position;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
