package io.balsa.store;

import io.balsa.machine.Stored;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.FilePool;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** A store on a simulated disk, whose background work runs only when the test says so. */
public final class StoreRig {
    public static final int BUFFER = 4000;

    public final SimDisk disk = new SimDisk();
    public final SimEngine.Provider engines = new SimEngine.Provider(300);
    public final SnapshotStore snapshots = new SnapshotStore(disk, "demo", "main");
    public final Deque<Runnable> background = new ArrayDeque<>();
    public final BufferedStore store = BufferedStore.onDisk(
            new StoreParts(disk, snapshots.pool(), engines, 1 << 20, BUFFER, background::add, () -> {}));

    public StoreRig() throws StorageFullException {
        store.begin(List.of());
    }

    public void runBackground() {
        while (!background.isEmpty()) {
            background.removeFirst().run();
        }
    }

    /** Moves all writes into the files of the engine, and returns these. */
    public List<StoreFile> flush() throws StorageFullException {
        Checkpoint checkpoint = store.checkpoint();
        List<StoreFile> files = checkpoint.files();
        checkpoint.close();
        store.poll();
        return files;
    }

    /** Starts again from a checkpoint in which a bit of each table is wrong. */
    public void damageTables() throws StorageFullException {
        List<StoreFile> files = flush();
        store.begin(files);
        files.stream()
                .filter(file -> engines.isTable(file.name()))
                .forEach(file -> disk.flip(FilePool.nameOf(file), file.size() / 2, 0));
    }

    /** Returns what a server gives to a machine. */
    public Stored.Host host(String machine, boolean withFiles) {
        return new Host(new Space(store, machine), withFiles, true, Long.MAX_VALUE);
    }

    /** Does {@link #host} for a server that wants the state on a heap with room for so many bytes. */
    public Stored.Host hostOnHeap(String machine, long heapLimit) {
        return new Host(new Space(store, machine), true, false, heapLimit);
    }

    private record Host(Space space, boolean snapshotHasFiles, boolean wantsDisk, long heapLimit)
            implements Stored.Host {
        @Override
        public long generation() {
            return 0;
        }

        @Override
        public void moved() {}

        @Override
        public void vacate() {}
    }
}
