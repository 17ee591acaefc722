package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.offline.Backup.Summary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads and checks the bytes of a {@link Backup} once from beginning to end, so they may come from a pipe. */
@InternalApi
public final class BackupReader {
    private final String name;
    private final Records in;

    /** Takes the pieces of a backup in their order. */
    public interface Sink {
        void write(byte[] piece) throws IOException;
    }

    private BackupReader(String name, InputStream bytes) throws IOException {
        this.name = name;
        this.in = Records.of(name, bytes);
    }

    /**
     * Reads and checks a whole backup. Does not close the stream.
     *
     * @param snapshot receives the snapshot file in pieces, if there is one
     * @param entries receives the entries after it, in order
     * @throws CorruptionException when the backup is damaged
     * @throws FolderRefusedException when a newer version wrote it
     */
    public static Summary read(String name, InputStream bytes, Consumer<byte[]> snapshot, Consumer<Entries> entries)
            throws IOException {
        return new BackupReader(name, bytes).read(snapshot, entries);
    }

    /** Reads and checks only the head of a backup, and fails as {@link #read}. */
    public static BackupHead head(String name, InputStream bytes) throws IOException {
        return new BackupReader(name, bytes).head();
    }

    /**
     * Passes pieces on while it checks them, and fails as {@link #read}. The sink gets the last piece only when all are
     * a whole backup.
     */
    public static Summary copy(String name, Iterator<byte[]> pieces, Sink sink) throws IOException {
        Passing passing = new Passing(pieces, sink);
        Summary summary = read(name, passing, piece -> {}, block -> {});
        sink.write(passing.piece.array());
        return summary;
    }

    /** The bytes of pieces. A piece goes to the sink when it has been read and the next one is there. */
    private static final class Passing extends InputStream {
        private final Iterator<byte[]> pieces;
        private final Sink sink;
        private ByteBuffer piece = ByteBuffer.allocate(0);

        Passing(Iterator<byte[]> pieces, Sink sink) {
            this.pieces = pieces;
            this.sink = sink;
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? Byte.toUnsignedInt(piece.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int most) throws IOException {
            if (most > 0 && !hasMore()) {
                return -1;
            }
            int count = Math.min(most, piece.remaining());
            piece.get(target, offset, count);
            return count;
        }

        private boolean hasMore() throws IOException {
            while (!piece.hasRemaining() && pieces.hasNext()) {
                byte[] next = pieces.next();
                sink.write(piece.array());
                piece = ByteBuffer.wrap(next);
            }
            return piece.hasRemaining();
        }
    }

    private Summary read(Consumer<byte[]> snapshot, Consumer<Entries> entries) throws IOException {
        BackupHead head = head();
        Configuration[] newest = {null};
        EntryId last = head.base();
        if (last.index() > 0) {
            block(part(Backup.CONFIGURATION)).forEachConfiguration((index, configuration) -> newest[0] = configuration);
        }
        Records.Part part = in.next();
        in.check((part.kind() == Backup.SNAPSHOT) == (last.index() > 0), "the snapshot is missing or unexpected");
        int files = part.kind() == Backup.SNAPSHOT ? OpenSnapshot.countFiles(part.content()) : 0;
        for (; part.kind() == Backup.SNAPSHOT; part = in.next()) {
            snapshot.accept(part.content());
        }
        for (; part.kind() == Backup.ENTRIES; part = in.next()) {
            Entries block = block(part);
            boolean follows =
                    block.first().index() == last.index() + 1 && block.first().term() >= last.term();
            in.check(follows, "a gap in the log");
            block.forEachConfiguration((index, configuration) -> newest[0] = configuration);
            entries.accept(block);
            last = block.last();
        }
        long count = last.index() - head.base().index();
        in.check(isEnd(part, count) && last.equals(head.last()), "its end is missing or wrong");
        in.requireEnd();
        return new Summary(head, count, in.at(), Optional.ofNullable(newest[0]), files);
    }

    private static boolean isEnd(Records.Part part, long entries) {
        return part.kind() == Backup.END
                && part.content().length == Long.BYTES
                && ByteBuffer.wrap(part.content()).getLong() == entries;
    }

    private BackupHead head() throws IOException {
        Records.Part part = part(Backup.HEAD);
        try {
            return BackupHead.decode(part.content());
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(name, in.at(), "the head cannot be decoded: " + e.getMessage());
        }
    }

    private Records.Part part(byte kind) throws IOException {
        Records.Part part = in.next();
        in.check(part.kind() == kind, "a record of another kind was expected");
        return part;
    }

    private Entries block(Records.Part part) {
        try {
            Entries block = Entries.decode(part.content());
            in.check(!block.isEmpty(), "an empty block of entries");
            block.forEach(entry -> {});
            return block;
        } catch (CorruptEntryException e) {
            throw new CorruptionException(name, in.at(), e.getMessage());
        }
    }
}
