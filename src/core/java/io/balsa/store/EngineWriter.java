package io.balsa.store;

import io.balsa.storage.FilePool;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * One engine from its opening to its end, with the queue of what it must do: writes and checkpoints, in the order of
 * the log. A background thread works the queue off. A thread that needs a task done sooner does the work itself.
 */
final class EngineWriter {
    static final String FOLDER = "store/work";

    private final StoreParts parts;
    private final EngineFailure failure;
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();

    /** A view after each write, for the applier. */
    private final Queue<EngineView> written = new ConcurrentLinkedQueue<>();

    /** The tables that have a hash, by their names. A name means the same bytes only while this engine is open. */
    private final Map<String, StoreFile> tables = new ConcurrentHashMap<>();

    /** Fair, so that a waiting applier gets its turn after one task. */
    private final ReentrantLock running = new ReentrantLock(true);

    private volatile Optional<Engine> engine = Optional.empty();
    private volatile Engine.Stats stats = Engine.Stats.NONE;
    private volatile boolean full;
    private volatile boolean overQuota;

    /** Something for the engine to do. It stays first in the queue while it finds no room. */
    interface Task {
        void run(Engine engine) throws IOException;
    }

    EngineWriter(StoreParts parts) {
        this.parts = parts;
        this.failure = new EngineFailure(parts.signal());
    }

    EngineFailure failure() {
        return failure;
    }

    Map<String, StoreFile> tables() {
        return tables;
    }

    /** Returns whether the engine works on the very file that the pool has. Any thread may call this. */
    boolean shares(StoreFile file) {
        try {
            return file.equals(tables.get(file.name()))
                    && parts.pool().has(file)
                    && parts.disk().exists(FOLDER + "/" + file.name());
        } catch (IOException e) {
            throw new StorageException("cannot look for a file of the store", e);
        }
    }

    Engine.Stats stats() {
        return stats;
    }

    /** Returns whether the first task has found no room. */
    boolean isFull() {
        return full;
    }

    /** Returns whether the first task has found no room, whatever free space the file system reports. */
    boolean isOverQuota() {
        return overQuota;
    }

    /**
     * Replaces the working folder by the files of a checkpoint, and returns their content. Without files, the engine
     * is opened for the first task.
     */
    EngineView begin(List<StoreFile> files) throws StorageFullException {
        return new EngineView(
                attempt(() -> {
                    parts.disk().clear(FOLDER);
                    if (files.isEmpty()) {
                        return Optional.empty();
                    }
                    parts.engines().prepare(parts.disk());
                    for (StoreFile file : files) {
                        place(file);
                    }
                    stats = engine().stats();
                    return Optional.of(engine().view());
                }),
                failure);
    }

    /** The engine checks the blocks of a table as it reads them. Its other files are small, and are checked here. */
    private void place(StoreFile file) throws IOException {
        String name = FOLDER + "/" + file.name();
        if (parts.engines().isTable(file.name())) {
            parts.pool().requirePresent(file);
            parts.disk().link(FilePool.nameOf(file), name);
            tables.put(file.name(), file);
        } else {
            parts.pool().check(file);
            parts.disk().copy(FilePool.nameOf(file), name);
        }
    }

    /** Returns the engine; only a task, or who comes after one, may call this. */
    Engine engine() throws StorageFullException {
        if (engine.isEmpty()) {
            engine = Optional.of(parts.engines().open(parts.disk(), FOLDER, parts.memoryBytes()));
        }
        return engine.get();
    }

    /** Makes a call whose failure is one of the engine, unless the disk is only full. */
    <T> T attempt(EngineFailure.Call<T, IOException> call) throws StorageFullException {
        return failure.watch(() -> {
            try {
                return call.run();
            } catch (StorageFullException noRoom) {
                throw noRoom;
            } catch (IOException e) {
                throw new StorageException("cannot use the files of the store", e);
            }
        });
    }

    void write(PairTree.Frozen writes) {
        add(open -> {
            open.write(writes.iterate(KeyRange.ALL));
            written.add(new EngineView(Optional.of(open.view()), failure));
        });
    }

    void add(Task task) {
        tasks.add(task);
        resume();
    }

    /** Has the queue worked off in the background. */
    void resume() {
        parts.executor().execute(() -> {
            try {
                runWhile(() -> true);
            } catch (RuntimeException e) {
                failure.record(e); // the applier throws it
            }
            parts.signal().run();
        });
    }

    /** Runs tasks on this thread until none is left, none is wanted, or one finds no room. */
    void runWhile(BooleanSupplier wanted) {
        boolean done = true;
        while (done && wanted.getAsBoolean()) {
            running.lock();
            try {
                done = wanted.getAsBoolean() && runFirst();
            } finally {
                running.unlock();
            }
        }
    }

    private boolean runFirst() {
        Task task = tasks.peek();
        if (task == null) {
            return false;
        }
        try {
            stats = attempt(() -> {
                task.run(engine());
                return engine().stats();
            });
            tasks.remove();
            full = false;
        } catch (StorageFullException noRoom) {
            overQuota = noRoom.isOfQuota();
            full = true;
        } catch (Error fatal) {
            failure.record(new IllegalStateException("the engine has failed", fatal)); // the task may be half done
            throw fatal;
        }
        return !full;
    }

    boolean hasWritten() {
        return !written.isEmpty();
    }

    /** Returns the view after the oldest write that was not reported yet. */
    EngineView takeWritten() {
        return written.remove();
    }

    /** Waits for the running task, and closes the engine. Its readers and the other tasks fail from now on. */
    void close() {
        failure.cancel();
        running.lock();
        try {
            engine.ifPresent(Engine::close);
            tasks.clear();
        } finally {
            running.unlock();
        }
    }
}
