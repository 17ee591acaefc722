package io.balsa.store;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys and values of one state machine, for reading. Keys are sorted as unsigned bytes.
 *
 * <p>A view and its streams may be used only in the call that got the view, and by its thread. A stream reads as it
 * goes, so it may cover more than fits into memory, and needs no closing. All arrays are copies.
 *
 * <p>Any method may throw an unchecked exception when the disk has failed. Let it pass: the node deals with it, and no
 * reply of that call reaches a client.
 */
public interface StoreView {

    /** A key and its value. Entries with the same bytes are equal. */
    record Entry(byte[] key, byte[] value) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Entry entry && Arrays.equals(key, entry.key) && Arrays.equals(value, entry.value);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
        }

        @Override
        public String toString() {
            return HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value);
        }
    }

    /** Returns the value of a key. */
    Optional<byte[]> get(byte[] key);

    /** Returns the entries from the key {@code from} on, the smallest key first. */
    Stream<Entry> startingAt(byte[] from);

    /**
     * Returns the entries from the key {@code from} on and below the key {@code to}, the smallest key first. There are
     * none when {@code to} is not above {@code from}.
     */
    Stream<Entry> range(byte[] from, byte[] to);

    /** Returns the entries of {@link #range}, the largest key first. Here too {@code from} is the lower limit. */
    Stream<Entry> rangeDescending(byte[] from, byte[] to);

    /** Returns the entries whose key begins with a prefix, which may be empty, the smallest key first. */
    Stream<Entry> withPrefix(byte[] prefix);

    /** Returns the entries of {@link #withPrefix}, the largest key first. */
    Stream<Entry> withPrefixDescending(byte[] prefix);

    /** Returns the version of the machine that has written these keys and values, from 1 on. */
    int version();

    /**
     * Returns the generation of the log: 0 at first, and after each restore or forced recovery the time of that in
     * microseconds since 1970. It is the same on all replicas. A counter that continues above it never repeats a number
     * of the lost history, unless it advances by more than a million in a second.
     */
    default long generation() {
        return 0;
    }
}
