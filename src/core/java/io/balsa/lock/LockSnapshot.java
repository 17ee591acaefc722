package io.balsa.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.machine.codec.SnapshotInput;
import io.balsa.machine.codec.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of the lock machine, and its format: a magic number, the last fence, the number of names, the names with
 * their claims, and the CRC32C of everything before it. Numbers are big endian. The same state always has the same
 * bytes.
 *
 * @param lastFence the largest fence that was ever granted; 0 when there was none
 * @param locks the names in use, sorted
 */
record LockSnapshot(long lastFence, List<SavedLock> locks) {
    /** The letters "bLK" and the version of the format. */
    private static final int MAGIC = 0x624C4B01;

    /**
     * A name in use.
     *
     * @param claims first the holders, the oldest first, then the queue
     */
    record SavedLock(String name, int limit, List<SavedClaim> claims) {}

    /**
     * An owner that holds permits or waits for them.
     *
     * @param fence 0 while it waits
     * @param count how often it must release the name
     */
    record SavedClaim(long session, long owner, int permits, byte[] value, long fence, int count) {}

    void write(OutputStream to) throws IOException {
        SnapshotOutput out = new SnapshotOutput(to);
        out.writeInt(MAGIC);
        out.writeLong(lastFence);
        out.writeInt(locks.size());
        for (SavedLock lock : locks) {
            write(lock, out);
        }
        out.end();
    }

    /**
     * Reads a snapshot from {@link #write}, and no byte after it.
     *
     * @throws IOException when it is damaged or incomplete
     */
    static LockSnapshot read(InputStream from) throws IOException {
        SnapshotInput in = new SnapshotInput(from, "lock machine");
        if (in.readInt() != MAGIC) {
            throw new IOException("no snapshot of this version of the lock machine");
        }
        long lastFence = in.readLong();
        List<SavedLock> locks = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            locks.add(readLock(in));
        }
        in.end();
        return new LockSnapshot(lastFence, locks);
    }

    private static void write(SavedLock lock, SnapshotOutput out) throws IOException {
        out.writeWithLength(lock.name().getBytes(UTF_8));
        out.writeInt(lock.limit());
        out.writeInt(lock.claims().size());
        for (SavedClaim claim : lock.claims()) {
            out.writeLong(claim.session());
            out.writeLong(claim.owner());
            out.writeInt(claim.permits());
            out.writeWithLength(claim.value());
            out.writeLong(claim.fence());
            out.writeInt(claim.count());
        }
    }

    private static SavedLock readLock(SnapshotInput in) throws IOException {
        String name = new String(in.readWithLength(), UTF_8);
        int limit = in.readInt();
        List<SavedClaim> claims = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            claims.add(new SavedClaim(
                    in.readLong(), in.readLong(), in.readInt(), in.readWithLength(), in.readLong(), in.readInt()));
        }
        return new SavedLock(name, limit, claims);
    }
}
