package io.balsa.sim;

import io.balsa.sim.SimDisk.Operation;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The disk as one incarnation of a server sees it: syncs take time, operations can fail, and access ends with the
 * process.
 *
 * <p>A sync takes effect when its time is over; after a crash before that, nothing of it has happened. If the same task
 * uses the disk again within that time, the sync takes effect at once, because it could not be undone later. A crash
 * may then leave bytes that are synced although no server ever heard of it, as on real disks.
 */
final class ProcessDisk implements Disk {
    /** The shortest time of a sync that is interrupted, in nanoseconds. */
    private static final long SHORTEST_INTERRUPTED = 1_000_000;

    private final SimDisk disk;
    private final SimEnvironment environment;
    private final SimProcess process;
    private final Faults faults;
    private boolean slow;
    private Sync pendingSync = () -> {};

    ProcessDisk(SimDisk disk, SimEnvironment environment, SimProcess process, Faults faults) {
        this.disk = disk;
        this.environment = environment;
        this.process = process;
        this.faults = faults;
    }

    /** The faults of one disk. They stay when the process that uses it changes. */
    static final class Faults {
        private boolean syncFails;
        private boolean failsToWrite;
        private boolean failsToRead;
        private boolean fillsUp;
        private boolean hasBeenFull;
        private Optional<Runnable> onSync = Optional.empty();
        private Optional<Runnable> onOverwrite = Optional.empty();
        private Optional<Runnable> onCrash = Optional.empty();
        private Consumer<String> beforeUse = name -> {};
        private int syncsUntilCrash;
        private boolean failed;
        private long hangNanos;
        private long longestExtraNanos;
        private long syncs;
        private OptionalLong lockedSince = OptionalLong.empty();

        /**
         * The process that had the disk has ended, and the next one locks the folder at once, long before it sends
         * anything.
         */
        void reserveLock(long now) {
            lockedSince = OptionalLong.of(now);
        }

        /** Lets the next sync fail; what it was to write is lost. */
        void failNextSync() {
            syncFails = true;
        }

        /** Lets the next operation that changes the disk fail, other than a sync. */
        void failNextWrite() {
            failsToWrite = true;
        }

        /** Runs an action in the middle of the next sync. */
        void interruptNextSync(Runnable interruption) {
            onSync = Optional.of(interruption);
        }

        /**
         * Crashes the process just before a sync. This is also possible between two syncs of one task, where
         * {@link #interruptNextSync} is not.
         *
         * @param number which sync; 1 is the next
         * @param crash must end the process
         */
        void crashAtSync(int number, Runnable crash) {
            syncsUntilCrash = number;
            onCrash = Optional.of(crash);
        }

        /** As {@link #crashAtSync}, at the first sync after the truncation of the log has overwritten something. */
        void crashAfterOverwrite(Runnable crash) {
            onOverwrite = Optional.of(crash);
        }

        private boolean waitsForOverwrite() {
            return onOverwrite.isPresent();
        }

        private void overwritten() {
            crashAtSync(1, onOverwrite.orElseThrow());
            onOverwrite = Optional.empty();
        }

        private void crashIfDue() {
            syncsUntilCrash--;
            if (syncsUntilCrash == 0) {
                Optional<Runnable> crash = onCrash;
                onCrash = Optional.empty();
                crash.ifPresent(Runnable::run);
            }
        }

        private Optional<Runnable> takeInterruption() {
            Optional<Runnable> taken = onSync;
            onSync = Optional.empty();
            return taken;
        }

        /** Sets who is told the name of each file before it is opened, linked, renamed or deleted. It may crash. */
        void beforeEachUse(Consumer<String> listener) {
            beforeUse = listener;
        }

        /** Lets the next read fail. */
        void failNextRead() {
            failsToRead = true;
        }

        /** Lets the next operation that changes the disk find no space, other than a sync. */
        void reportFullAtNextWrite() {
            fillsUp = true;
            hasBeenFull = true;
        }

        /** Lets the next sync take this much longer. */
        void hang(long nanos) {
            hangNanos = nanos;
        }

        /** Lets each sync from now on take up to this much longer. */
        void slowSyncs(Duration longest) {
            longestExtraNanos = longest.toNanos();
        }

        boolean hasBeenFull() {
            return hasBeenFull;
        }

        /** Whether an operation of the current process has failed. */
        boolean hasFailed() {
            return failed;
        }

        /** Ends all faults, for the next incarnation of the process. */
        void repair() {
            syncFails = false;
            failsToWrite = false;
            failsToRead = false;
            fillsUp = false;
            onSync = Optional.empty();
            onOverwrite = Optional.empty();
            onCrash = Optional.empty();
            failed = false;
            hangNanos = 0;
        }

        private void failWriteIfDue() throws IOException {
            if (failsToWrite) {
                failsToWrite = false;
                failed = true;
                throw new IOException("Input/output error");
            }
            if (fillsUp) {
                fillsUp = false;
                failed = true;
                throw new StorageFullException("No space left on device");
            }
        }

        private void failReadIfDue() throws IOException {
            if (failsToRead) {
                failsToRead = false;
                failed = true;
                throw new IOException("Input/output error");
            }
        }

        private long takeHang() {
            long nanos = hangNanos;
            hangNanos = 0;
            return nanos;
        }

        /** How many syncs there were, whether they failed or not. */
        long syncs() {
            return syncs;
        }
    }

    @FunctionalInterface
    private interface Sync {
        void finish() throws IOException;
    }

    /** Lets syncs take time from now on; while a server recovers, they take none. */
    void slowDown() {
        slow = true;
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
        beginOperation(name);
        return new ProcessFile(disk.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        beginOperation(from);
        faults.failWriteIfDue();
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        beginOperation(name);
        faults.failWriteIfDue();
        disk.delete(name);
    }

    @Override
    public void link(String from, String to) throws IOException {
        beginOperation(to);
        faults.failWriteIfDue();
        disk.link(from, to);
    }

    @Override
    public void forceDir(String dir) throws IOException {
        beginOperation();
        sync(Operation.FORCE_DIR, () -> disk.forceDir(dir));
    }

    @Override
    public Lock lock() throws IOException {
        beginOperation();
        Lock lock = disk.lock();
        OptionalLong since = faults.lockedSince;
        faults.lockedSince = OptionalLong.empty();
        return since.isPresent() ? new ReservedLock(lock, since.getAsLong()) : lock;
    }

    /** A lock that counts as held since the process before has ended. */
    private final class ReservedLock implements Lock {
        private final Lock lock;
        private final long since;

        ReservedLock(Lock lock, long since) {
            this.lock = lock;
            this.since = since;
        }

        @Override
        public Duration held() {
            return Duration.ofNanos(process.clockAt(environment.runtime().nanos()) - process.clockAt(since));
        }

        @Override
        public void close() throws IOException {
            lock.close();
        }
    }

    private void beginOperation(String name) throws IOException {
        beginOperation();
        faults.beforeUse.accept(name);
        checkProcessIsUp();
    }

    private void beginOperation() throws IOException {
        checkProcessIsUp();
        Sync waiting = pendingSync;
        pendingSync = () -> {};
        waiting.finish();
    }

    private void checkProcessIsUp() throws IOException {
        if (!process.isUp()) {
            throw new IOException("the process " + process.name() + " is dead");
        }
    }

    private void sync(Operation operation, Sync sync) throws IOException {
        faults.syncs++;
        if (slow) {
            faults.crashIfDue();
            checkProcessIsUp();
        }
        if (faults.syncFails) {
            faults.syncFails = false;
            faults.failed = true;
            disk.failNext(operation);
            sync.finish();
            return;
        }
        long nanos = slow ? duration() : 0;
        if (nanos == 0) {
            sync.finish();
            return;
        }
        pendingSync = sync;
        environment.runtime().stall(nanos);
        environment.runtime().after(0, () -> complete(sync));
    }

    private long duration() {
        long nanos = environment.nextSyncNanos() + faults.takeHang();
        if (faults.longestExtraNanos > 0) {
            nanos += environment.random().nextLong(faults.longestExtraNanos);
        }
        Optional<Runnable> interruption = faults.takeInterruption();
        if (interruption.isEmpty()) {
            return nanos;
        }
        long longer = Math.max(nanos, SHORTEST_INTERRUPTED);
        environment.runtime().after(longer / 2, interruption.get());
        return longer;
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
            faults.failReadIfDue();
            return file.read(to, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            beginOperation();
            try {
                faults.failWriteIfDue();
            } catch (StorageFullException full) {
                file.write(from.slice(0, from.remaining() / 2), position);
                throw full;
            }
            if (faults.waitsForOverwrite() && isLogBeingTruncated() && hasData(position, from.remaining())) {
                faults.overwritten();
            }
            file.write(from, position);
        }

        /**
         * Whether the log is being truncated. At other times files are overwritten as a matter of course, because they
         * are used again.
         */
        private boolean isLogBeingTruncated() {
            return disk.exists("log/truncation") || disk.exists("log/restart");
        }

        /** Whether there is anything but zeros at this position. */
        private boolean hasData(long position, int bytes) throws IOException {
            ByteBuffer there = ByteBuffer.allocate(bytes);
            file.read(there, position);
            there.flip();
            return there.mismatch(ByteBuffer.allocate(there.remaining())) >= 0;
        }

        @Override
        public void force() throws IOException {
            beginOperation();
            sync(Operation.FORCE, file::force);
        }

        @Override
        public void truncate(long size) throws IOException {
            beginOperation();
            faults.failWriteIfDue();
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
