package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * The pieces of an {@link OpenSnapshot} with other sessions, and with the end and checksum that fit them. The original
 * is checked as usual before the last piece.
 */
@InternalApi
public final class RewrittenSnapshot implements Iterator<byte[]> {
    private final OpenSnapshot source;
    private final SnapshotFile file;
    private final SessionFilter filter;
    private final int maxBytes;
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer sessions = ByteBuffer.allocate(0);
    private boolean isRewritten;

    /** Makes the new sessions from the old ones. Its output is held in memory. */
    public interface SessionFilter {
        void copy(DataInput from, DataOutput to) throws IOException;
    }

    /** @param source has not been read yet */
    public RewrittenSnapshot(OpenSnapshot source, SessionFilter filter, int maxBytes) {
        this.source = source;
        this.file = source.description();
        this.filter = filter;
        this.maxBytes = maxBytes;
    }

    @Override
    public boolean hasNext() {
        return source.hasNext();
    }

    /** Fails like {@link OpenSnapshot#next}. */
    @Override
    public byte[] next() {
        if (source.isInFiles()) {
            return source.next(maxBytes);
        } else if (!isRewritten && source.position() == file.head()) {
            rewriteSessions();
        }
        long end = isRewritten ? file.bytes() - SnapshotFile.END : file.head();
        byte[] piece = new byte[Math.min(sessions.remaining(), maxBytes)];
        sessions.get(piece);
        if (piece.length == 0 && source.position() == end) {
            return end();
        } else if (piece.length == 0) {
            piece = nextUpTo(end);
        }
        checksum.update(piece);
        return piece;
    }

    private byte[] nextUpTo(long end) {
        return source.next((int) Math.min(maxBytes, end - source.position()));
    }

    private void rewriteSessions() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            filter.copy(new DataInputStream(source.sessions()), new DataOutputStream(out));
        } catch (IOException e) {
            throw new CorruptionException(file.name(), file.head(), "the sessions cannot be read: " + e.getMessage());
        }
        while (source.position() < file.head() + file.sessions()) {
            nextUpTo(file.head() + file.sessions()); // for the checksum of the original
        }
        sessions = ByteBuffer.wrap(out.toByteArray());
        isRewritten = true;
    }

    private byte[] end() {
        source.next(SnapshotFile.END);
        ByteBuffer end = ByteBuffer.allocate(SnapshotFile.END);
        end.putLong(sessions.limit()).putLong(file.machine());
        checksum.update(end.array(), 0, end.position());
        return end.putInt((int) checksum.getValue()).array();
    }
}
