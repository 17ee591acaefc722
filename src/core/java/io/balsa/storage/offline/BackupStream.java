package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.RewrittenSnapshot;
import io.balsa.storage.SegmentedLog;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Produces the bytes of a {@link Backup} from a snapshot and the log after it, one record at a time. The server may be
 * stopped or running.
 */
@InternalApi
public final class BackupStream implements Iterator<byte[]>, AutoCloseable {
    private final BackupHead head;
    private final Optional<OpenSnapshot> snapshot;
    private final Optional<RewrittenSnapshot> rewritten;
    private final SegmentedLog log;
    private final int pieceBytes;

    /** The bytes before the snapshot. The files in the head can make them longer than a piece. */
    private final ByteBuffer beginning;

    private int records;
    private long nextIndex;
    private boolean ended;

    /**
     * @param snapshot ends at the base of the head; {@link #close} closes it
     * @param sessions changes the sessions of the snapshot; empty to leave them as they are
     * @param pieceBytes size of a record's content; a single entry may be larger
     */
    public BackupStream(
            BackupHead head,
            Optional<OpenSnapshot> snapshot,
            Optional<RewrittenSnapshot.SessionFilter> sessions,
            SegmentedLog log,
            int pieceBytes) {
        this.head = head;
        this.snapshot = snapshot;
        this.rewritten =
                snapshot.flatMap(open -> sessions.map(filter -> new RewrittenSnapshot(open, filter, pieceBytes)));
        this.log = log;
        this.pieceBytes = pieceBytes;
        this.nextIndex = head.base().index() + 1;
        this.beginning = ByteBuffer.wrap(beginning());
    }

    /** Returns the index from which the log must keep its entries for this backup. */
    public long nextIndex() {
        return nextIndex;
    }

    /** Returns the index of the last entry in the backup. */
    public long lastIndex() {
        return head.last().index();
    }

    @Override
    public boolean hasNext() {
        return !ended;
    }

    /**
     * Returns the next bytes; none while the next entry is not in the log's files.
     *
     * @throws CorruptionException when the snapshot or an entry is damaged
     * @throws StorageException when the disk failed
     */
    @Override
    public byte[] next() {
        if (ended) {
            throw new NoSuchElementException("the backup has ended");
        } else if (beginning.hasRemaining()) {
            byte[] piece = new byte[Math.min(beginning.remaining(), pieceBytes)];
            beginning.get(piece);
            return piece;
        } else if (snapshot.filter(OpenSnapshot::hasNext).isPresent()) {
            return encode(
                    Backup.SNAPSHOT,
                    rewritten
                            .map(RewrittenSnapshot::next)
                            .orElseGet(() -> snapshot.get().next(pieceBytes)));
        } else if (nextIndex <= lastIndex()) {
            return entries();
        }
        ended = true;
        long count = lastIndex() - head.base().index();
        return encode(Backup.END, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
    }

    private byte[] beginning() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Records.start());
        out.writeBytes(encode(Backup.HEAD, head.encode()));
        snapshot.map(open -> Entries.of(open.snapshot().configuration()))
                .ifPresent(entry -> out.writeBytes(encode(Backup.CONFIGURATION, entry.toByteArray())));
        return out.toByteArray();
    }

    private byte[] entries() {
        Entries block = log.read(nextIndex, lastIndex(), pieceBytes);
        if (block.isEmpty()) {
            return new byte[0];
        }
        nextIndex = block.last().index() + 1;
        return encode(Backup.ENTRIES, block.toByteArray());
    }

    private byte[] encode(byte kind, byte[] content) {
        return Records.encode(records++, kind, content);
    }

    @Override
    public void close() {
        snapshot.ifPresent(OpenSnapshot::close);
    }
}
