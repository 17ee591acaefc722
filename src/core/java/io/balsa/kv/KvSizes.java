package io.balsa.kv;

import io.balsa.machine.Sized;
import io.balsa.store.Space;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** The size of the pairs or of the expiries. Replicas decide by these numbers, so their formulas must not change. */
final class KvSizes {
    /** The heap of a node of a tree in bytes, with pointers of eight bytes. */
    private static final int NODE_BYTES = 64;

    /** The heap of an expiry in its two tables, without the key. */
    private static final int EXPIRY_BYTES = 240;

    private long count;
    private long heapBytes;
    private long diskBytes;

    /** Returns an upper estimate of the heap of a pair; 0 when the value is null. */
    static long ofPair(byte[] key, byte[] value) {
        return value == null ? 0 : NODE_BYTES + Sized.ofArray(key.length) + Sized.ofArray(value.length);
    }

    /** Returns an upper estimate of the heap of an expiry, each of whose tables may have its own copy of the key. */
    static long ofExpiry(byte[] key) {
        return EXPIRY_BYTES + 2 * Sized.ofArray(key.length);
    }

    /** Counts a changed pair. A value that is missing is null. */
    void changePair(byte[] key, byte[] before, byte[] after) {
        count += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        heapBytes += ofPair(key, after) - ofPair(key, before);
        diskBytes += Space.bytesOf(key.length, after) - Space.bytesOf(key.length, before);
    }

    /** @param sign 1 for an expiry that is added, -1 for one that is removed */
    void changeExpiry(byte[] key, byte[] moment, int sign) {
        count += sign;
        heapBytes += sign * ofExpiry(key);
        diskBytes += 2L * sign * Space.bytesOf(key.length, moment);
    }

    long count() {
        return count;
    }

    long heapBytes() {
        return heapBytes;
    }

    long diskBytes() {
        return diskBytes;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(count);
        out.writeLong(heapBytes);
        out.writeLong(diskBytes);
    }

    static KvSizes read(DataInput in) throws IOException {
        KvSizes sizes = new KvSizes();
        sizes.count = in.readLong();
        sizes.heapBytes = in.readLong();
        sizes.diskBytes = in.readLong();
        return sizes;
    }
}
