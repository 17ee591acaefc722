package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Looks for damage in the newest snapshot, one file at a time, and reports it. Any thread may use it. */
@InternalApi
public final class SnapshotCheck {
    private final SnapshotStore store;

    SnapshotCheck(SnapshotStore store) {
        this.store = store;
    }

    /**
     * Reads one file of the state on disk that this process has not read yet, or else the snapshot's own file.
     *
     * @return the size of that file of the state in bytes; empty when all files have been read
     * @throws CorruptionException when the file is damaged
     * @throws StorageException when the disk failed
     */
    public synchronized OptionalLong nextFile() {
        Optional<OpenSnapshot> newest = store.openNewest(Long.MAX_VALUE);
        if (newest.isEmpty()) {
            return OptionalLong.empty();
        }
        try (OpenSnapshot snapshot = newest.get()) {
            OptionalLong bytes = store.pool().checkOneOf(snapshot.files());
            if (bytes.isEmpty()) {
                snapshot.verify();
            }
            return bytes;
        } catch (CorruptionException damage) {
            store.report(damage);
            throw damage;
        } catch (IOException e) {
            throw new StorageException("cannot check a file of a snapshot", e);
        }
    }

    /** Runs an action while the check has no snapshot open, which a purge would take for a backup. */
    synchronized <T> T betweenFiles(Supplier<T> action) {
        return action.get();
    }
}
