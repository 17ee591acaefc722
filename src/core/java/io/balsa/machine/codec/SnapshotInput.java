package io.balsa.machine.codec;

import io.balsa.InternalApi;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads what {@link SnapshotOutput} has written, and no byte after it. */
@InternalApi
public final class SnapshotInput extends DataInputStream {
    private final String machine;

    /**
     * @param machine the name of the state machine, for the messages of exceptions
     */
    public SnapshotInput(InputStream from, String machine) {
        super(new CheckedInputStream(from, new CRC32C()));
        this.machine = machine;
    }

    /**
     * Reads bytes that follow their length. It allocates memory only for bytes that exist, even if a damaged length is
     * very large.
     */
    public byte[] readWithLength() throws IOException {
        int length = readInt();
        if (length < 0) {
            throw damaged("a length of " + length);
        }
        byte[] bytes = readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the snapshot of the " + machine + " ends too early");
        }
        return bytes;
    }

    /** Reads the checksum, and compares it with that of everything before it. */
    public void end() throws IOException {
        long expected = ((CheckedInputStream) in).getChecksum().getValue();
        if (readLong() != expected) {
            throw damaged("its checksum does not match");
        }
    }

    public IOException damaged(String reason) {
        return new IOException("the snapshot of the " + machine + " is damaged: " + reason);
    }
}
