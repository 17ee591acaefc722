package io.balsa.rocksdb;

import io.balsa.model.OwnerOnly;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.rocksdb.Checkpoint;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** One open RocksDB. It turns the library's failures into those of Balsa's storage. */
final class RocksEngine implements Engine {
    static final String TABLE = ".sst";

    /** If a write fails with less free space than this, in bytes, the disk counts as full. */
    private static final long ALMOST_FULL = 1 << 20;

    private static final Duration STOPPED_PAUSE = Duration.ofMillis(5);

    private final Path root;
    private final String folder;
    private final RocksOptions options;
    private final RocksDB database;
    private final Set<RocksView> views = ConcurrentHashMap.newKeySet();

    /** Each call of the library holds the read lock, and {@link #close} the write lock. */
    private final ReadWriteLock calls = new ReentrantReadWriteLock();

    private boolean closed;

    /** A call of the library. */
    interface NativeCall<T> {
        T run() throws RocksDBException, IOException;
    }

    private RocksEngine(Path root, String folder, RocksOptions options, RocksDB database) {
        this.root = root;
        this.folder = folder;
        this.options = options;
        this.database = database;
    }

    /** @param root the data folder */
    static RocksEngine open(Path root, String folder, long memoryBytes) throws StorageFullException {
        RocksOptions options = new RocksOptions(memoryBytes);
        try {
            Files.createDirectories(root.resolve(folder), OwnerOnly.folder());
            return new RocksEngine(
                    root,
                    folder,
                    options,
                    RocksDB.open(options.database(), root.resolve(folder).toString()));
        } catch (RocksDBException | IOException e) {
            options.close();
            requireRoom(root, e);
            throw failure(folder, e);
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
        try (WriteBatch batch = new WriteBatch()) {
            change(() -> {
                while (entries.hasNext()) {
                    add(entries.next(), batch);
                }
                return batch;
            });
            while (!change(() -> writeUnlessStopped(batch))) {
                awaitCompaction();
            }
        }
    }

    private void awaitCompaction() throws StorageFullException {
        if (root.toFile().getUsableSpace() < options.memoryBytes() / 2) {
            throw new StorageFullException("no room for a compaction");
        }
        LockSupport.parkNanos(STOPPED_PAUSE.toNanos());
    }

    /** RocksDB stops writes until its compactions have caught up, and would wait for ever if those find no room. */
    private boolean writeUnlessStopped(WriteBatch batch) throws RocksDBException {
        try {
            database.write(options.writingAtOnce(), batch);
            return true;
        } catch (RocksDBException e) {
            if (statusOf(e)
                    .filter(status -> status.getCode() == Status.Code.Incomplete)
                    .isEmpty()) {
                throw e;
            }
        }
        boolean onlySlowed = database.getLongProperty("rocksdb.is-write-stopped") == 0;
        if (onlySlowed) {
            database.write(options.writing(), batch);
        }
        return onlySlowed;
    }

    private static void add(Entry entry, WriteBatch batch) throws RocksDBException {
        if (entry.value() == DELETED) {
            batch.delete(entry.key());
        } else {
            batch.put(entry.key(), entry.value());
        }
    }

    @Override
    public void checkpoint(String target) throws StorageFullException {
        change(() -> {
            Files.deleteIfExists(root.resolve(target)); // RocksDB wants to create it
            try (Checkpoint checkpoint = Checkpoint.create(database)) {
                checkpoint.createCheckpoint(root.resolve(target).toString());
            }
            deleteOptions(root.resolve(target));
            return target;
        });
    }

    /** RocksDB links the file of its options into each checkpoint. Nothing reads it, and it has no checksum. */
    private static void deleteOptions(Path checkpoint) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(checkpoint, "OPTIONS-*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    /**
     * A checkpoint has a copy of the running engine's manifest, which must name exactly its tables. The manifest also
     * has the checksum that each table had when it was written. RocksDB's own check of a table leaves out the parts of
     * its filter, and the blocks that are in the cache.
     */
    @Override
    public void verify(String target, List<String> names) {
        Path path = root.resolve(target);
        Map<String, byte[]> checksums = read(() -> {
            Manifests.check(root, target);
            Map<String, byte[]> tables = tablesInManifest(path);
            if (!tables.keySet().equals(tablesIn(path))) {
                throw new CorruptionException(target, 0, "the engine's manifest does not name the tables that it has");
            }
            return tables;
        });
        for (String name : names) {
            if (name.endsWith(TABLE)
                    && !Arrays.equals(checksums.get(name), read(() -> checksumOf(path.resolve(name))))) {
                throw new CorruptionException(target + "/" + name, 0, "the checksum of the table does not match");
            }
        }
    }

    private static byte[] checksumOf(Path table) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(table), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) in.getChecksum().getValue())
                    .array();
        }
    }

    private Map<String, byte[]> tablesInManifest(Path checkpoint) throws RocksDBException {
        try (Options fewFiles = new Options(options.database()).setMaxOpenFiles(20);
                RocksDB copy = RocksDB.openReadOnly(fewFiles, checkpoint.toString())) {
            return copy.getLiveFilesMetaData().stream()
                    .collect(Collectors.toMap(
                            table -> table.fileName().replace("/", ""), LiveFileMetaData::fileChecksum));
        }
    }

    private static Set<String> tablesIn(Path checkpoint) throws IOException {
        try (Stream<Path> files = Files.list(checkpoint)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(TABLE))
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public Stats stats() {
        return read(() -> new Stats(
                database.getLongProperty("rocksdb.live-sst-files-size"),
                options.usedMemory(),
                database.getLongProperty("rocksdb.estimate-pending-compaction-bytes")));
    }

    <T> T read(NativeCall<T> call) {
        try {
            return whileOpen(call);
        } catch (RocksDBException | IOException e) {
            throw failure(folder, e);
        }
    }

    /** RocksDB refuses writes after it has found the disk full, and goes on by itself when there is room. */
    private <T> T change(NativeCall<T> call) throws StorageFullException {
        try {
            return whileOpen(call);
        } catch (RocksDBException | IOException e) {
            requireRoom(root, e);
            throw failure(folder, e);
        }
    }

    private <T> T whileOpen(NativeCall<T> call) throws RocksDBException, IOException {
        calls.readLock().lock();
        try {
            if (closed) {
                throw new CancellationException("the engine is closed");
            }
            return call.run();
        } finally {
            calls.readLock().unlock();
        }
    }

    private static void requireRoom(Path root, Exception failure) throws StorageFullException {
        Optional<Status> status = statusOf(failure);
        boolean ofDisk = status.isEmpty() || status.get().getCode() == Status.Code.IOError;
        if (status.filter(known -> known.getSubCode() == Status.SubCode.NoSpace).isPresent()
                || (ofDisk && root.toFile().getUsableSpace() < ALMOST_FULL)) {
            throw new StorageFullException(failure.getMessage());
        }
    }

    /** Damage to the part of a table that names its format shows as a format that RocksDB does not support. */
    private static RuntimeException failure(String folder, Exception cause) {
        boolean damage = statusOf(cause)
                .map(Status::getCode)
                .filter(code -> code == Status.Code.Corruption || code == Status.Code.NotSupported)
                .isPresent();
        return damage
                ? new CorruptionException(folder, 0, cause.getMessage())
                : new StorageException("RocksDB has failed in " + folder, cause);
    }

    private static Optional<Status> statusOf(Exception failure) {
        return failure instanceof RocksDBException rocks ? Optional.ofNullable(rocks.getStatus()) : Optional.empty();
    }

    @Override
    public void close() {
        calls.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                views.forEach(RocksView::free);
                views.clear();
                database.close();
                options.close();
            }
        } finally {
            calls.writeLock().unlock();
        }
    }
}
