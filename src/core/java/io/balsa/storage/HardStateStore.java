package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.Invariant;
import java.io.IOException;

/**
 * Keeps the {@link HardState} in the file {@code ballot}. Each change replaces the whole file atomically and syncs it,
 * so term and vote always change together. The server must not send a message that depends on them before {@link #save}
 * has returned. The state follows the header of a {@link CheckedFile}.
 */
@InternalApi
public final class HardStateStore {
    /** The name of the file in the data folder. */
    public static final String FILE = "ballot";

    private static final CheckedFile FORMAT = new CheckedFile(FILE, 0x42414C54);

    private final Disk disk;
    private HardState current;
    private StorageException failure;

    private HardStateStore(Disk disk, HardState current) {
        this.disk = disk;
        this.current = current;
    }

    /** Creates the file in a new folder. */
    public static HardStateStore create(Disk disk) {
        HardStateStore store = new HardStateStore(disk, HardState.BLANK);
        store.write(HardState.BLANK);
        return store;
    }

    /**
     * Reads the file and writes it again, because what was read may exist only in the system's cache.
     *
     * @throws CorruptionException when the file is missing or damaged, because the server may then have lost a vote
     */
    public static HardStateStore reopen(Disk disk) throws IOException {
        HardStateStore store = new HardStateStore(disk, read(disk));
        store.write(store.current);
        return store;
    }

    /**
     * @throws CorruptionException as {@link #reopen}
     */
    public static HardState read(Disk disk) throws IOException {
        if (!disk.exists(FILE)) {
            throw new CorruptionException(FILE, 0, "the file is missing, so a vote may be lost");
        }
        try {
            return HardState.decode(FORMAT.read(disk));
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(FILE, CheckedFile.HEADER, e.getMessage());
        }
    }

    public HardState current() {
        return current;
    }

    /**
     * Replaces the current state. The new one is durable on return.
     *
     * @throws StorageException when it could not be written; every later call fails too
     */
    public void save(HardState next) {
        Invariant.check(next.currentTerm() >= current.currentTerm(), "%s would take back %s", next, current);
        boolean voteStands = next.currentTerm() > current.currentTerm()
                || current.votedFor().isEmpty()
                || current.votedFor().equals(next.votedFor());
        Invariant.check(voteStands, "%s would change the vote of %s", next, current);
        write(next);
        current = next;
    }

    private void write(HardState next) {
        if (failure != null) {
            throw failure;
        }
        try {
            FORMAT.write(disk, next.encode());
        } catch (IOException e) {
            failure = new StorageException("cannot save term and vote", e);
            throw failure;
        }
    }
}
