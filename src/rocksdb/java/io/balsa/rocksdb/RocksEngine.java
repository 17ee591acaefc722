package io.balsa.rocksdb;

import io.balsa.model.ByteSize;
import io.balsa.model.EngineReserve;
import io.balsa.model.OwnerOnly;
import io.balsa.rocksdb.KeySpans.Span;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** One open RocksDB. */
final class RocksEngine implements Engine {
    static final String TABLE = ".sst";

    private final Disk disk;
    private final String folder;
    private final Path path;
    private final RocksOptions options;
    private final Failures failures;
    private final UnflushedWrites unflushed = new UnflushedWrites();
    private final Set<RocksView> views = ConcurrentHashMap.newKeySet();

    /** Each call of the library holds the read lock. {@link #close} and {@link #reopen} hold the write lock. */
    private final ReadWriteLock calls = new ReentrantReadWriteLock();

    private RocksDB database;
    private ReplacedKeys replaced;

    /** What each call throws, once the engine is closed. */
    private Optional<RuntimeException> end = Optional.empty();

    /** Whether RocksDB has met a quota. It takes that for a broken disk, and never writes again. */
    private volatile boolean halted;

    /** The options of the running {@link #compact}, by which {@link #close} cancels it. Guarded by this. */
    private Optional<CompactRangeOptions> compacting = Optional.empty();

    private boolean closing;

    /** A compaction with options that the engine owns. */
    interface Rewrite {
        void run(TableRewrite tables) throws RocksDBException;
    }

    /** A call of the library. */
    interface NativeCall<T> {
        T run() throws RocksDBException, IOException;
    }

    private RocksEngine(Disk disk, String folder, long memoryBytes, RocksMemory memory) {
        this.disk = disk;
        this.folder = folder;
        this.path = disk.path().orElseThrow().resolve(folder);
        this.options = new RocksOptions(memoryBytes, memory);
        this.failures = new Failures(disk, folder);
    }

    static RocksEngine open(Disk disk, String folder, long memoryBytes, RocksMemory memory)
            throws StorageFullException {
        RocksEngine engine = new RocksEngine(disk, folder, memoryBytes, memory);
        try {
            Files.createDirectories(engine.path, OwnerOnly.folder());
            engine.database = RocksDB.open(engine.options.database(), engine.path.toString());
            engine.replaced = new ReplacedKeys(engine.database);
            return engine;
        } catch (RocksDBException | IOException e) {
            engine.options.close();
            throw engine.unlessFull(e, EngineReserve.of(memoryBytes, 0));
        }
    }

    @Override
    public View view() {
        return read(() -> {
            RocksView view = new RocksView(this, database);
            views.add(view);
            return view;
        });
    }

    void release(RocksView view) {
        calls.readLock().lock();
        try {
            if (views.remove(view)) {
                view.free();
            }
        } finally {
            calls.readLock().unlock();
        }
    }

    @Override
    public void write(Iterator<Entry> entries) throws StorageFullException {
        resume();
        WriteBatch batch = new WriteBatch();
        try {
            read(() -> fill(batch, entries));
            repeat(() -> writeUnlessStopped(batch));
        } catch (StorageFullException | RuntimeException e) {
            batch.close();
            throw e;
        }
        read(() -> {
            unflushed.add(batch);
            unflushed.trim(database);
            return batch;
        });
    }

    private WriteBatch fill(WriteBatch batch, Iterator<Entry> entries) throws RocksDBException {
        while (entries.hasNext()) {
            Entry entry = entries.next();
            replaced.note(database, entry);
            if (entry.value() == DELETED) {
                batch.delete(entry.key());
            } else {
                batch.put(entry.key(), entry.value());
            }
        }
        return batch;
    }

    /** Repeats a call until RocksDB takes it. */
    private void repeat(NativeCall<Boolean> call) throws StorageFullException {
        CompactionWait wait = new CompactionWait(path, System::nanoTime);
        while (!change(call)) {
            wait.pause(reserve(), read(() -> BackgroundJobs.of(database)));
        }
    }

    private long reserve() {
        return EngineReserve.of(options.memoryBytes(), stats().tableBytes());
    }

    private boolean writeUnlessStopped(WriteBatch batch) throws RocksDBException {
        try {
            database.write(options.writingAtOnce(), batch);
            return true;
        } catch (RocksDBException e) {
            if (!Failures.has(e, Status.Code.Incomplete)) {
                throw e;
            }
        }
        boolean onlySlowed = database.getLongProperty("rocksdb.is-write-stopped") == 0;
        if (onlySlowed) {
            database.write(options.writing(), batch);
        }
        return onlySlowed;
    }

    @Override
    public void checkpoint(String target) throws StorageFullException {
        resume();
        repeat(this::flushUnlessStopped);
        change(() -> {
            unflushed.trim(database);
            Checkpoints.take(database, disk, folder, target);
            return target;
        });
    }

    /** Only a write tells whether a compaction has failed, for which a flush would wait in vain. */
    private boolean flushUnlessStopped() throws RocksDBException {
        try (WriteBatch nothing = new WriteBatch();
                FlushOptions atOnce = new FlushOptions().setAllowWriteStall(true)) {
            boolean running = writeUnlessStopped(nothing);
            if (running) {
                database.flush(atOnce);
            }
            return running;
        } catch (RocksDBException e) {
            if (!Failures.has(e, Status.Code.TryAgain)) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public void verify(String target, List<String> names) {
        Map<String, byte[]> checksums = read(target, () -> Checkpoints.checksums(disk, target, options.database()));
        for (String name : names) {
            if (name.endsWith(TABLE)) {
                read(target, () -> Checkpoints.requireChecksum(disk, target + "/" + name, checksums.get(name)));
            }
        }
    }

    @Override
    public Compaction compaction() {
        return read(() -> {
            List<Span> keys = replaced.collect(database);
            return new RocksCompaction(this, database.getLatestSequenceNumber(), keys, () -> replaced.forget(keys));
        });
    }

    boolean hasViewBefore(long sequence) {
        return read(() -> views.stream().anyMatch(view -> view.isBefore(sequence)));
    }

    List<Span> lastLevel() {
        return read(() -> TableRewrite.lastLevel(database));
    }

    long bytesOfTablesWith(KeySpans keys) {
        return read(() -> database.getLiveFilesMetaData().stream()
                .filter(table -> keys.overlaps(Span.of(table)))
                .mapToLong(LiveFileMetaData::size)
                .sum());
    }

    /**
     * Deletes the files that are no live tables, and returns those that are still in use. When the last user of a table
     * is a read of one key, RocksDB by itself deletes it only after its next flush or compaction, which may never come.
     */
    Set<String> deleteUnusedTables() {
        return read(() -> {
            database.disableFileDeletions();
            database.enableFileDeletions(); // looks for all unused files
            Set<String> files = new HashSet<>(disk.list(folder));
            files.removeIf(name -> !name.endsWith(TABLE));
            files.removeAll(tables());
            return files;
        });
    }

    /** @param bytes of the tables to rewrite; the last snapshot keeps them, so the new ones need room of their own */
    void compact(long bytes, Rewrite rewrite) throws StorageFullException {
        long needed = bytes + reserve();
        if (halted || read(disk::room) < needed) {
            throw new StorageFullException(
                    "rewriting the state on disk needs " + ByteSize.rounded(needed) + " of free space");
        }
        repeat(this::flushUnlessStopped);
        try (CompactRangeOptions cancellable = new CompactRangeOptions()) {
            change(() -> runCancellable(rewrite, cancellable));
        }
    }

    private boolean runCancellable(Rewrite rewrite, CompactRangeOptions cancellable) throws RocksDBException {
        setCompacting(Optional.of(cancellable));
        try {
            rewrite.run(new TableRewrite(database, options.database(), cancellable));
            return true;
        } catch (RocksDBException e) {
            if (cancellable.canceled()) {
                throw new CancellationException("the engine is closed");
            }
            throw e;
        } finally {
            setCompacting(Optional.empty());
        }
    }

    private synchronized void setCompacting(Optional<CompactRangeOptions> now) {
        compacting = now;
        compacting.ifPresent(running -> running.setCanceled(closing));
    }

    private synchronized void cancelCompaction() {
        closing = true;
        setCompacting(compacting);
    }

    @Override
    public Stats stats() {
        return read(() -> new Stats(
                database.getLongProperty("rocksdb.live-sst-files-size"),
                options.usedMemory(),
                database.getLongProperty("rocksdb.estimate-pending-compaction-bytes")));
    }

    <T> T read(NativeCall<T> call) {
        return read(folder, call);
    }

    private <T> T read(String used, NativeCall<T> call) {
        try {
            return whileOpen(call);
        } catch (RocksDBException | IOException e) {
            throw failures.of(used, e);
        }
    }

    private <T> T change(NativeCall<T> call) throws StorageFullException {
        try {
            return whileOpen(call);
        } catch (RocksDBException | IOException e) {
            throw unlessFull(e, reserve());
        }
    }

    private <T> T whileOpen(NativeCall<T> call) throws RocksDBException, IOException {
        calls.readLock().lock();
        try {
            if (end.isPresent()) {
                throw end.get();
            }
            return call.run();
        } finally {
            calls.readLock().unlock();
        }
    }

    /** Returns what a failed write means, unless it has lacked room. */
    private RuntimeException unlessFull(Exception cause, long reserve) throws StorageFullException {
        Failures.requireNotFull(cause);
        RuntimeException failure = failures.of(folder, cause);
        boolean ofDisk = cause instanceof IOException || Failures.has(cause, Status.Code.IOError);
        if (ofDisk && !(failure instanceof CorruptionException)) {
            halted = true;
            failures.requireRoom(reserve);
        }
        return failure;
    }

    /** Gets a halted engine going, if there is room and all views can be taken again. */
    private void resume() throws StorageFullException {
        if (!halted) {
            return;
        }
        failures.requireRoom(reserve());
        calls.writeLock().lock();
        try {
            long newest = read(() -> database.getLatestSequenceNumber());
            if (hasViewBefore(newest)) {
                throw new StorageFullException("the engine has lacked room, and waits for the end of a query");
            }
            reopen();
            halted = false;
        } finally {
            calls.writeLock().unlock();
        }
    }

    /** Opens the same tables, and repeats the writes that they may lack. After a failure no call sees the content. */
    private void reopen() {
        Set<String> tables = tables();
        List<RocksView> open = List.copyOf(views);
        end = Optional.of(new CancellationException("the engine was not opened again"));
        freeViews();
        database.close();
        try {
            database = options.openWithoutCompactions(path);
            replay(tables);
            open.forEach(view -> view.take(database));
            views.addAll(open);
            end = Optional.empty();
        } catch (RocksDBException | IOException e) {
            end = Optional.of(new StorageException("RocksDB cannot go on after a full disk in " + folder, e));
            throw end.get();
        }
    }

    /** RocksDB takes a damaged manifest for a torn one and opens an older state, which has other tables. */
    private void replay(Set<String> tables) throws RocksDBException, IOException {
        if (!tables.equals(tables())) {
            throw new IOException("its manifest names other tables than before");
        }
        database.enableAutoCompaction(List.of(database.getDefaultColumnFamily()));
        CompactionWait wait = new CompactionWait(path, System::nanoTime);
        for (WriteBatch batch : unflushed.all()) {
            while (!writeUnlessStopped(batch)) {
                wait.pause(0, BackgroundJobs.of(database));
            }
        }
    }

    private Set<String> tables() {
        return Checkpoints.tablesOf(database.getLiveFilesMetaData()).keySet();
    }

    private void freeViews() {
        views.forEach(RocksView::free);
        views.clear();
    }

    /** Each native object is freed only by its first close. */
    @Override
    public void close() {
        cancelCompaction();
        calls.writeLock().lock();
        try {
            end = Optional.of(new CancellationException("the engine is closed"));
            freeViews();
            database.close();
            unflushed.close();
            options.close();
        } finally {
            calls.writeLock().unlock();
        }
    }
}
