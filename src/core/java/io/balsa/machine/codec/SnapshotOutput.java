package io.balsa.machine.codec;

import io.balsa.InternalApi;
import io.balsa.storage.SnapshotPart;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes a snapshot that ends with the CRC32C of everything before it. {@link SnapshotInput} reads it. */
@InternalApi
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

    /** Turns what writes a frozen state into the function that {@code Freezable} returns. */
    public static Consumer<OutputStream> unchecked(SnapshotPart state) {
        return to -> {
            try {
                state.write(to);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}
