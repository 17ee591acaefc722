package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.role.peer.Presence;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** What a node has learned from its main group and from pulses, for the servers of its shards. Thread-safe. */
final class NodeNews implements Presence.Host {

    /** A clock that has moved by more milliseconds may change the date of a shard. */
    private static final long CLOCK_STEP = 125;

    /** The ticks of so many shards could take the processor time that they need to come to rest. */
    private static final int CROWD = 32;

    private final AtomicLong codeChanges = new AtomicLong();
    private final AtomicLong clockChanges = new AtomicLong();
    private volatile Map<NodeId, Long> clockOffsets = Map.of();
    private volatile Set<NodeId> heard = Set.of();
    private volatile boolean isStrained;

    @Override
    public boolean isStrained() {
        return isStrained;
    }

    void noteLoad(boolean isShortOfCpu, long awakeShards) {
        isStrained = isShortOfCpu || awakeShards >= CROWD;
    }

    @Override
    public boolean hearsPulsesOf(NodeId node) {
        return heard.contains(node);
    }

    /** How often the code of all nodes has become known, which may allow a new version. */
    long codeChanges() {
        return codeChanges.get();
    }

    void countCodeChange() {
        codeChanges.incrementAndGet();
    }

    /** How often the wall clock of a node has moved against the monotonic clock. */
    long clockChanges() {
        return clockChanges.get();
    }

    /** See {@link Pulses#clockOffsets}. */
    void noteHeard(Map<NodeId, Long> offsets) {
        heard = offsets.keySet();
        if (offsets.entrySet().stream()
                .anyMatch(one -> Math.abs(one.getValue() - clockOffsets.getOrDefault(one.getKey(), 0L)) > CLOCK_STEP)) {
            clockOffsets = offsets;
            clockChanges.incrementAndGet();
        }
    }
}
