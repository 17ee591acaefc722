package io.balsa.store;

import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageFullException;
import java.util.Optional;
import java.util.ServiceLoader;

/** The {@link Engine.Provider} on the class path. A node without state on disk never looks for it. */
final class InstalledEngine implements Engine.Provider {
    private Optional<Engine.Provider> found = Optional.empty();
    private volatile long sharedBytes;

    private synchronized Engine.Provider provider() {
        found = found.or(() -> ServiceLoader.load(Engine.Provider.class, Engine.class.getClassLoader())
                        .findFirst())
                .or(() -> ServiceLoader.load(Engine.Provider.class).findFirst());
        return found.orElseThrow(() -> new FolderRefusedException("this node has state on disk, in a machine, by"
                + " raft.store.key-values or in a snapshot, but its class path has no engine: add the dependency"
                + " io.balsa:balsa-rocksdb; nothing is lost"));
    }

    @Override
    public void prepare(Disk disk) {
        provider().prepare(disk);
    }

    @Override
    public boolean isTable(String name) {
        return provider().isTable(name);
    }

    @Override
    public Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException {
        if (sharedBytes > 0) {
            provider().shareMemory(sharedBytes);
        }
        return provider().open(disk, folder, memoryBytes);
    }

    @Override
    public void shareMemory(long memoryBytes) {
        sharedBytes = memoryBytes;
    }
}
