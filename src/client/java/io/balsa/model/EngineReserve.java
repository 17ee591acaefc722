package io.balsa.model;

import io.balsa.InternalApi;

/** The free space that the engine of the state on disk needs for its buffers and a compaction. */
@InternalApi
public final class EngineReserve {
    /** An engine rewrites a few files at a time, so it needs no more bytes than this, however large the state is. */
    public static final long LARGEST_COMPACTION = 2L << 30;

    private EngineReserve() {}

    /** Returns the reserve in bytes. */
    public static long of(long memoryBytes, long tableBytes) {
        return memoryBytes / 2 + Math.min(tableBytes / 2, LARGEST_COMPACTION);
    }
}
