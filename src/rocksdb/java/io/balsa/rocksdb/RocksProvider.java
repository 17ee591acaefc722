package io.balsa.rocksdb;

import io.balsa.model.OwnerOnly;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Opens RocksDB in a data folder. A node finds this class as a service. */
public final class RocksProvider implements Engine.Provider {
    private static final String LIBRARY = "store/lib";
    private static final AtomicBoolean LOADED = new AtomicBoolean();

    /** For the service loader. */
    public RocksProvider() {}

    /**
     * Unpacks the native library into the data folder, under a fixed name. In the folder for temporary files each
     * killed process would leave a copy, so that one is used only when the data folder may not hold programs.
     */
    @Override
    public void prepare(Disk disk) {
        synchronized (LOADED) {
            if (!LOADED.get()) {
                load(pathOf(disk).resolve(LIBRARY));
                LOADED.set(true);
            }
        }
    }

    private static void load(Path folder) {
        List<Throwable> failures = new ArrayList<>();
        for (Optional<Path> place : List.of(Optional.of(folder), Optional.<Path>empty())) {
            try {
                loadFrom(place);
                return;
            } catch (IOException | RuntimeException | LinkageError e) {
                failures.add(e);
            }
        }
        throw new FolderRefusedException(
                "the native library of RocksDB cannot be loaded (" + failures + "). It needs Linux, macOS or Windows"
                        + " x64 with the C++ runtime, and 20 MB in " + folder + " or java.io.tmpdir, on a file system"
                        + " that may hold programs; nothing is lost");
    }

    private static void loadFrom(Optional<Path> folder) throws IOException {
        if (folder.isPresent()) {
            Files.createDirectories(folder.get(), OwnerOnly.folder());
        }
        NativeLibraryLoader.getInstance().loadLibrary(folder.map(Path::toString).orElse(null));
        RocksDB.loadLibrary();
    }

    @Override
    public boolean isTable(String name) {
        return name.endsWith(RocksEngine.TABLE);
    }

    @Override
    public Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException {
        prepare(disk);
        return RocksEngine.open(pathOf(disk), folder, memoryBytes);
    }

    private static Path pathOf(Disk disk) {
        return disk.path().orElseThrow(() -> new IllegalStateException("RocksDB needs a folder in the file system"));
    }
}
