package io.balsa.sim.runtime;

import io.balsa.InternalApi;

/** A hash over the messages of a run, in order: equal hashes mean equal runs. */
@InternalApi
public final class TraceHash {
    private static final long PRIME = 0x100000001b3L;

    private long hash = 0xcbf29ce484222325L;

    public void add(long number) {
        hash = (hash ^ number) * PRIME;
        hash ^= hash >>> 29;
    }

    public void add(String text) {
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * PRIME;
        }
    }

    public void add(byte[] bytes) {
        for (byte b : bytes) {
            hash = (hash ^ b) * PRIME;
        }
    }

    public long value() {
        return hash;
    }
}
