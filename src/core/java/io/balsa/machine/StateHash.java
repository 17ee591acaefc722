package io.balsa.machine;

import java.io.OutputStream;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;

/**
 * A stream that computes the 64-bit FNV-1a hash of what is written, to compare the states of replicas.
 *
 * <p>It detects accidental differences. It gives no protection against states that were made to have the same hash.
 * Members of different versions compare these hashes, so the function must not change.
 */
@InternalApi
public final class StateHash extends OutputStream {
    private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private long hash = OFFSET_BASIS;
    private long length;

    /** Returns the hash of all bytes written so far. */
    public long value() {
        return hash;
    }

    /** Returns the number of bytes written so far. */
    long length() {
        return length;
    }

    @Override
    public void write(int octet) {
        length++;
        hash = (hash ^ (octet & 0xff)) * PRIME;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        long next = hash;
        for (int i = offset; i < offset + count; i++) {
            next = (next ^ (bytes[i] & 0xff)) * PRIME;
        }
        hash = next;
        length += count;
    }
}
