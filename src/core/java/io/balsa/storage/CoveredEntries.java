package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The file {@code covered}: what a server has learnt by applying the entries that its newest snapshot covers. It is
 * not part of the snapshot, because each server knows something else. Without it those entries count as unknown, which
 * is always safe.
 *
 * <p>The file is written before its snapshot is published, so it also names the snapshot before that one.
 */
@InternalApi
public final class CoveredEntries {
    private static final CheckedFile FORMAT = new CheckedFile("covered", 0x42435645);
    private static final int HEADER = 4 * Long.BYTES;

    private final Disk disk;

    /** @param previous the last entry of the snapshot before the one that the bytes belong to */
    public record Facts(EntryId previous, byte[] bytes) {}

    CoveredEntries(Disk disk) {
        this.disk = disk;
    }

    /** Replaces the file. On a full disk the older one stays. */
    public void write(EntryId snapshot, Facts facts) {
        ByteBuffer out = ByteBuffer.allocate(HEADER + facts.bytes().length);
        out.putLong(facts.previous().index()).putLong(facts.previous().term());
        out.putLong(snapshot.index()).putLong(snapshot.term());
        try {
            FORMAT.write(disk, out.put(facts.bytes()).flip());
        } catch (StorageFullException full) {
            return;
        } catch (IOException e) {
            throw new StorageException("cannot write the file " + FORMAT.name(), e);
        }
    }

    /** Returns the facts, if they are intact and include the entries of this snapshot. They may reach further. */
    public Optional<ByteBuffer> read(EntryId snapshot) {
        try {
            if (!disk.exists(FORMAT.name())) {
                return Optional.empty();
            }
            ByteBuffer in = FORMAT.read(disk);
            boolean isPrevious = isNext(in, snapshot);
            return isNext(in, snapshot) || isPrevious ? Optional.of(in) : Optional.empty();
        } catch (CorruptionException | StorageFullException unusable) {
            return Optional.empty();
        } catch (IOException e) {
            throw new StorageException("cannot read the file " + FORMAT.name(), e);
        }
    }

    private static boolean isNext(ByteBuffer in, EntryId id) {
        long index = in.getLong();
        return in.getLong() == id.term() && index == id.index();
    }
}
