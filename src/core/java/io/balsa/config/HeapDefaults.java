package io.balsa.config;

/**
 * The defaults that depend on the heap.
 *
 * @param heap the largest heap of this process, in bytes
 */
record HeapDefaults(long heap) {
    private static final long MIB = 1024 * 1024;

    /** What a node needs without any state and load. */
    private static final long BASE = 32 * MIB;

    /** The heap besides {@link #BASE} for which {@code reference.conf} has the sizes of buffers. */
    private static final long AMPLE = 512 * MIB;

    static HeapDefaults ofThisProcess() {
        return new HeapDefaults(Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns {@code raft.quota = auto}, in whole MiB. The state exists twice while a snapshot is restored, and while a
     * frozen one is written and clients replace all values. The other half is for sessions, kept changes, buffers and
     * the garbage collector.
     */
    long quota() {
        return spare() / 4 / MIB * MIB;
    }

    /** Returns the size of a buffer that has {@code usual} bytes with ample heap. */
    long buffer(long usual) {
        return usual / MIB * Math.min(spare(), AMPLE) / (AMPLE / MIB);
    }

    private long spare() {
        return Math.max(heap - BASE, 16 * MIB);
    }
}
