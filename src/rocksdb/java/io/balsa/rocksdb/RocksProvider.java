package io.balsa.rocksdb;

import io.balsa.InternalApi;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Opens RocksDB in a data folder. A node finds this class as a service. */
@InternalApi
public final class RocksProvider implements Engine.Provider {
    private static final String LIBRARY = "store/lib";

    /** An empty file and its link. They have no folder of their own, for which a quota might have no block left. */
    private static final List<String> TRIAL = List.of("store/trial-file", "store/trial-link");

    private volatile Optional<RocksMemory> shared = Optional.empty();

    /** For the service loader. */
    public RocksProvider() {}

    @Override
    public void prepare(Disk disk) {
        Library.load(pathOf(disk).resolve(LIBRARY));
        try {
            tryLink(disk);
        } catch (StorageFullException full) {
            // The node must start, and wait for room.
        } catch (IOException e) {
            throw new StorageException("cannot use the folder of the store", e);
        }
    }

    /** Without links all members would take writes, and end together at their first snapshot. */
    private static void tryLink(Disk disk) throws IOException {
        deleteTrial(disk);
        disk.open(TRIAL.get(0)).close();
        try {
            disk.link(TRIAL.get(0), TRIAL.get(1));
        } catch (FileSystemException | UnsupportedOperationException e) {
            throw new FolderRefusedException("state on disk needs hard links, and the file system of " + pathOf(disk)
                    + " makes none (" + e.getMessage() + "): move the folder to one that does, such as ext4 or XFS,"
                    + " and set raft.data-dir; nothing is lost");
        } finally {
            deleteTrial(disk);
        }
    }

    private static void deleteTrial(Disk disk) throws IOException {
        for (String name : TRIAL) {
            if (disk.exists(name)) {
                disk.delete(name);
            }
        }
    }

    @Override
    public boolean isTable(String name) {
        return name.endsWith(RocksEngine.TABLE);
    }

    @Override
    public Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException {
        Library.load(pathOf(disk).resolve(LIBRARY));
        try {
            return RocksEngine.open(disk, folder, memoryBytes, shared.orElseGet(() -> new RocksMemory(memoryBytes)));
        } catch (CorruptionException rejected) {
            Library.requireCurrent(Library.version(), rejected);
            throw rejected;
        }
    }

    @Override
    public synchronized void shareMemory(long memoryBytes) {
        shared = shared.or(() -> Optional.of(new RocksMemory(memoryBytes)));
    }

    private static Path pathOf(Disk disk) {
        return disk.path().orElseThrow(() -> new IllegalStateException("RocksDB needs a folder in the file system"));
    }
}
