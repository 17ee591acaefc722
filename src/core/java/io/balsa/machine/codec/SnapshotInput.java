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
    /** Up to this length, a value is read straight into its array, although the length may be damaged. */
    private static final int TRUSTED_LENGTH = 4 << 20;

    private final String machine;

    /**
     * @param machine the name of the state machine, for the messages of exceptions
     */
    public SnapshotInput(InputStream from, String machine) {
        super(new CheckedInputStream(from, new CRC32C()));
        this.machine = machine;
    }

    /**
     * Reads bytes that follow their length. A damaged length that is very large takes memory only for bytes that
     * exist.
     */
    public byte[] readWithLength() throws IOException {
        int length = readInt();
        if (length < 0) {
            throw damaged("a length of " + length);
        }
        byte[] bytes = length <= TRUSTED_LENGTH ? new byte[length] : readNBytes(length);
        int read = length <= TRUSTED_LENGTH ? readNBytes(bytes, 0, length) : bytes.length;
        if (read < length) {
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
