package io.balsa.machine.codec;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes a snapshot that ends with the CRC32C of everything before it. {@link SnapshotInput} reads it. */
public final class SnapshotOutput extends DataOutputStream {
    public SnapshotOutput(OutputStream to) {
        super(new CheckedOutputStream(to, new CRC32C()));
    }

    public void writeWithLength(byte[] bytes) throws IOException {
        writeInt(bytes.length);
        write(bytes);
    }

    /** Writes the checksum, and leaves the stream open. */
    public void end() throws IOException {
        writeLong(((CheckedOutputStream) out).getChecksum().getValue());
        flush();
    }
}
