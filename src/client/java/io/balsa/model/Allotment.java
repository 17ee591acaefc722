package io.balsa.model;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;

/**
 * The part of its nodes' quotas that a group may fill at present, from format level 6 on. It replaces the fixed limits
 * of {@link Decisions} in a cluster with shards. Sessions and caches keep their shares of the fixed limit.
 *
 * @param heapBytes for the state on the heap; 0 for no limit
 * @param diskBytes for the state on disk; 0 for no limit
 */
@InternalApi
public record Allotment(long heapBytes, long diskBytes) {
    /** The two quotas of a node. */
    public enum Resource {
        HEAP,
        DISK;

        public <T> T of(T onHeap, T onDisk) {
            return this == HEAP ? onHeap : onDisk;
        }

        public String setting() {
            return of("raft.quota", "raft.store.quota");
        }
    }

    public long of(Resource resource) {
        return resource == Resource.HEAP ? heapBytes : diskBytes;
    }

    void write(ByteBuffer out) {
        EntryCodec.writeNumber(heapBytes, out);
        EntryCodec.writeNumber(diskBytes, out);
    }

    static Allotment read(ByteBuffer in) {
        return new Allotment(EntryCodec.readNumber(in), EntryCodec.readNumber(in));
    }
}
