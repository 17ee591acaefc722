package io.balsa.monitor;

import io.balsa.InternalApi;
import io.balsa.trace.RaftEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the events of a node from its start, so that a registry that comes later misses none. */
@InternalApi
public final class RaftEventCounts {
    private final Map<Class<?>, Long> counts = new ConcurrentHashMap<>();
    private volatile long snapshotBytes;

    /** Counts an event of the node. */
    public void hear(RaftEvent event) {
        counts.merge(event.getClass(), 1L, Long::sum);
        if (event instanceof RaftEvent.SnapshotTaken taken) {
            snapshotBytes = taken.bytes();
        }
    }

    long of(Class<? extends RaftEvent> event) {
        return counts.getOrDefault(event, 0L);
    }

    /** Returns the size of the newest snapshot that was taken since the start. */
    long snapshotBytes() {
        return snapshotBytes;
    }
}
