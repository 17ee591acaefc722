package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The files of the store for one snapshot. The checkpoint is taken in the background, after exactly the writes that
 * came before {@link BufferedStore#checkpoint}. Only one may exist at a time.
 */
@InternalApi
public final class Checkpoint {
    static final String FOLDER = "store/checkpoint";

    private final StoreParts parts;
    private final EngineWriter writer;
    private volatile boolean taken;
    private boolean closed;

    Checkpoint(StoreParts parts, EngineWriter writer) {
        this.parts = parts;
        this.writer = writer;
    }

    synchronized void take(Engine engine) throws IOException {
        if (!closed) {
            parts.disk().clear(FOLDER);
            engine.checkpoint(FOLDER);
            taken = true;
        }
    }

    /**
     * Waits for the checkpoint, and puts its files into the pool. Reads only those that no earlier checkpoint had. Not
     * for the applier's thread.
     *
     * @throws StorageFullException when there is no room
     * @throws RuntimeException when the engine has failed or was closed
     */
    public List<StoreFile> files() throws StorageFullException {
        writer.runWhile(() -> !taken);
        writer.failure().rethrow();
        if (!taken) {
            throw new StorageFullException("no room for the state on disk");
        }
        return writer.attempt(this::collect);
    }

    private List<StoreFile> collect() throws IOException {
        Map<String, StoreFile> known = writer.tables();
        List<StoreFile> files = new ArrayList<>();
        List<String> fresh = new ArrayList<>();
        List<String> names = parts.disk().list(FOLDER);
        for (String name : names) {
            writer.failure().rethrow();
            if (!known.containsKey(name)) {
                fresh.add(name);
            }
            files.add(known.containsKey(name) ? known.get(name) : parts.pool().describe(FOLDER, name));
        }
        writer.engine().verify(FOLDER, fresh); // after the hashes, so that they are of intact bytes
        known.keySet().retainAll(Set.copyOf(names));
        for (StoreFile file : files) {
            parts.pool().add(FOLDER, file, !known.containsKey(file.name()));
            if (parts.engines().isTable(file.name())) {
                known.put(file.name(), file);
            }
        }
        return List.copyOf(files);
    }

    /** Deletes the checkpoint's own names, or prevents it from being taken. */
    public synchronized void close() {
        closed = true;
        try {
            parts.disk().clear(FOLDER);
            parts.disk().clear(FOLDER + Engine.UNFINISHED);
        } catch (IOException e) {
            throw new StorageException("cannot delete a checkpoint", e);
        }
    }
}
