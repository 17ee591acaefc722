package io.balsa.storage;

import java.nio.ByteBuffer;

/** The direct buffer for all writes to one log, which the JDK need not copy. It grows with the largest write. */
final class WriteBuffer {
    private static final int SMALLEST = 64 << 10;

    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** Returns the empty buffer, with room for at least so many bytes. */
    ByteBuffer cleared(int bytes) {
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocateDirect(Math.max(SMALLEST, Integer.highestOneBit(bytes - 1) << 1));
        }
        return buffer.clear();
    }
}
