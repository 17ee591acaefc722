package io.balsa.storage;

import io.balsa.model.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Keeps the {@link HardState} in the file {@code ballot}. Each change replaces the whole file atomically and syncs it,
 * so term and vote always change together. The server must not send a message that depends on them before {@link #save}
 * has returned.
 *
 * <pre>
 * int   magic
 * int   checksum   CRC32C of what follows
 * int   format version
 * ...              the hard state
 * </pre>
 */
public final class HardStateStore {
    /** The name of the file in the data folder. */
    public static final String FILE = "ballot";

    private static final int MAGIC = 0x42414C54;
    private static final int CHECKED_FROM = 8;
    private static final int HEADER = 12;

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
        ByteBuffer in = disk.content(FILE);
        if (in.remaining() < HEADER || in.getInt() != MAGIC) {
            throw new CorruptionException(FILE, 0, "this is not a ballot");
        }
        if (in.getInt() != checksum(in.slice())) {
            throw new CorruptionException(FILE, CHECKED_FROM, "the checksum does not match");
        }
        int version = in.getInt();
        if (version > StorageIdentity.FORMAT_VERSION) {
            throw new FolderRefusedException("the ballot was written by a newer version (format " + version + ")");
        }
        try {
            return HardState.decode(in);
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(FILE, HEADER, e.getMessage());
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
        ByteBuffer content = next.encode();
        ByteBuffer out = ByteBuffer.allocate(HEADER + content.remaining());
        out.putInt(MAGIC)
                .putInt(0)
                .putInt(StorageIdentity.FORMAT_VERSION)
                .put(content)
                .flip();
        out.putInt(4, checksum(out.slice(CHECKED_FROM, out.limit() - CHECKED_FROM)));
        try {
            disk.replace(FILE, out);
        } catch (IOException e) {
            failure = new StorageException("cannot save term and vote", e);
            throw failure;
        }
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
