package io.balsa.machine.codec;

import io.balsa.InternalApi;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A stream that computes a 64-bit hash of what is written, to compare the states of replicas: the CRC32C and the CRC32
 * of the bytes, for both of which processors have instructions.
 *
 * <p>It detects accidental differences. It gives no protection against states that were made to have the same hash.
 * Members of different versions compare these hashes, so the function must not change.
 */
@InternalApi
public final class StateHash extends OutputStream {
    private final CRC32C high = new CRC32C();
    private final CRC32 low = new CRC32();
    private long length;

    /** Returns the hash of all bytes written so far. */
    public long value() {
        return high.getValue() << Integer.SIZE | low.getValue();
    }

    /** Returns the number of bytes written so far. */
    public long length() {
        return length;
    }

    @Override
    public void write(int octet) {
        high.update(octet);
        low.update(octet);
        length++;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        high.update(bytes, offset, count);
        low.update(bytes, offset, count);
        length += count;
    }
}
