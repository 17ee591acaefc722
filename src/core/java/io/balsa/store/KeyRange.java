package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * The keys from {@code from} on and below {@code to}, in one direction. Keys are sorted as unsigned bytes.
 *
 * @param to empty for no upper bound
 */
@InternalApi
public record KeyRange(byte[] from, Optional<byte[]> to, boolean descending) {
    public static final KeyRange ALL = startingAt(new byte[0]);

    /** Returns all keys from this one on. */
    public static KeyRange startingAt(byte[] first) {
        return new KeyRange(first, Optional.empty(), false);
    }

    public static KeyRange withPrefix(byte[] prefix) {
        return new KeyRange(prefix, above(prefix), false);
    }

    /** Returns the smallest key above all that begin with the prefix; empty when there is none. */
    private static Optional<byte[]> above(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
            length--;
        }
        if (length == 0) {
            return Optional.empty();
        }
        byte[] above = Arrays.copyOf(prefix, length);
        above[length - 1]++;
        return Optional.of(above);
    }

    /** Returns the same keys in the other direction. */
    public KeyRange reversed() {
        return new KeyRange(from, to, !descending);
    }

    /** Returns the keys of this range that come after one of them. */
    KeyRange after(byte[] key) {
        return descending ? new KeyRange(from, Optional.of(key), true) : new KeyRange(next(key), to, false);
    }

    /** Returns the keys of this range that come before one of them. */
    KeyRange before(byte[] key) {
        return reversed().after(key).reversed();
    }

    /** Returns the smallest key above this one. */
    static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Returns the range that these keys have when a prefix is put before each. */
    KeyRange behind(byte[] prefix) {
        return new KeyRange(
                Bytes.join(prefix, from), to.map(key -> Bytes.join(prefix, key)).or(() -> above(prefix)), descending);
    }

    public boolean isEmpty() {
        return !endsAfter(from);
    }

    boolean beginsAfter(byte[] key) {
        return Arrays.compareUnsigned(key, from) < 0;
    }

    boolean endsAfter(byte[] key) {
        return to.isEmpty() || Arrays.compareUnsigned(key, to.get()) < 0;
    }
}
