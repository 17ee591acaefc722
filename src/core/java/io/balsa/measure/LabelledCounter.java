package io.balsa.measure;

import io.balsa.InternalApi;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts events by kind since the start. Any thread may count and read. */
@InternalApi
public final class LabelledCounter<K> {
    private final ConcurrentMap<K, LongAdder> counts = new ConcurrentHashMap<>();

    /** Counts one event. */
    public void count(K kind) {
        LongAdder count = counts.get(kind);
        (count == null ? counts.computeIfAbsent(kind, first -> new LongAdder()) : count).increment();
    }

    /** Returns the number of events of a kind. */
    public long of(K kind) {
        LongAdder count = counts.get(kind);
        return count == null ? 0 : count.sum();
    }
}
