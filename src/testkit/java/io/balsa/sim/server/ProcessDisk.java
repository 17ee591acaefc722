package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The disk as one incarnation of a server sees it: syncs take time, and access ends with the process.
 *
 * <p>A sync takes effect when its time is over; after a crash before that, nothing of it has happened. If the same task
 * uses the disk again within that time, the sync takes effect at once, because it could not be undone later. A crash
 * may then leave bytes that are synced although no server ever heard of it, as on real disks.
 */
@InternalApi
public final class ProcessDisk implements Disk {
    private final SimDisk disk;
    private final SimRuntime runtime;
    private final SimProcess process;
    private LongSupplier syncNanos;
    private boolean slow;
    private Sync pendingSync = () -> {};

    public ProcessDisk(SimDisk disk, SimEnvironment environment, SimProcess process) {
        this.disk = disk;
        this.runtime = environment.runtime();
        this.process = process;
        this.syncNanos = environment::nextSyncNanos;
    }

    @FunctionalInterface
    private interface Sync {
        void finish() throws IOException;
    }

    /** Lets syncs take time from now on; while a server recovers, they take none. */
    public void slowDown() {
        slow = true;
    }

    public boolean isSlow() {
        return slow;
    }

    /** Sets what draws the time of each sync, in nanoseconds. */
    public void timeSyncs(LongSupplier nanos) {
        syncNanos = nanos;
    }

    @Override
    public List<String> list(String dir) throws IOException {
        beginOperation();
        return disk.list(dir);
    }

    @Override
    public boolean exists(String name) throws IOException {
        beginOperation();
        return disk.exists(name);
    }

    @Override
    public long room() {
        return disk.room();
    }

    @Override
    public Disk.File open(String name) throws IOException {
        beginOperation();
        return new ProcessFile(disk.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        beginOperation();
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        beginOperation();
        disk.delete(name);
    }

    @Override
    public void link(String from, String to) throws IOException {
        beginOperation();
        disk.link(from, to);
    }

    @Override
    public Optional<Disk> beside(String other) {
        return disk.beside(other);
    }

    @Override
    public void forceDir(String dir) throws IOException {
        beginOperation();
        sync(() -> disk.forceDir(dir));
    }

    @Override
    public Lock lock() throws IOException {
        beginOperation();
        return disk.lock();
    }

    /** Fails if the process is dead, and finishes a sync that is under way. */
    public void beginOperation() throws IOException {
        if (!process.isUp()) {
            throw new IOException("the process " + process.name() + " is dead");
        }
        Sync waiting = pendingSync;
        pendingSync = () -> {};
        waiting.finish();
    }

    private void sync(Sync sync) throws IOException {
        long nanos = slow ? syncNanos.getAsLong() : 0;
        if (nanos == 0) {
            sync.finish();
            return;
        }
        pendingSync = sync;
        runtime.stall(nanos);
        runtime.after(0, () -> complete(sync));
    }

    private void complete(Sync sync) {
        if (pendingSync == sync && process.isUp()) {
            pendingSync = () -> {};
            try {
                sync.finish();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class ProcessFile implements Disk.File {
        private final Disk.File file;

        ProcessFile(Disk.File file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            beginOperation();
            return file.size();
        }

        @Override
        public int read(ByteBuffer to, long position) throws IOException {
            beginOperation();
            return file.read(to, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            beginOperation();
            file.write(from, position);
        }

        @Override
        public void force() throws IOException {
            beginOperation();
            sync(file::force);
        }

        @Override
        public void truncate(long size) throws IOException {
            beginOperation();
            file.truncate(size);
        }

        @Override
        public void close() throws IOException {
            if (process.isUp()) {
                beginOperation();
            }
            file.close();
        }
    }
}
