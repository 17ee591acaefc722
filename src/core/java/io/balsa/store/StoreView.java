package io.balsa.store;

import io.balsa.LowLevel;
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
@LowLevel
public interface StoreView {

    /** A key and its value. */
    record Entry(byte[] key, byte[] value) {}

    /** Returns the value of a key. */
    Optional<byte[]> get(byte[] key);

    /** Returns the entries from the key {@code from} on and below the key {@code to}, the smallest key first. */
    Stream<Entry> range(byte[] from, byte[] to);

    /** Returns the entries of {@link #range}, the largest key first. */
    Stream<Entry> rangeDescending(byte[] from, byte[] to);

    /** Returns the entries whose key begins with a prefix, which may be empty, the smallest key first. */
    Stream<Entry> withPrefix(byte[] prefix);

    /** Returns the entries of {@link #withPrefix}, the largest key first. */
    Stream<Entry> withPrefixDescending(byte[] prefix);

    /** Returns the version of the machine that has written these keys and values, from 1 on. */
    int version();
}
