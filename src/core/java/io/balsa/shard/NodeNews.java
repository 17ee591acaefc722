package io.balsa.shard;

import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.role.peer.Presence;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** What a node has learned from its main group and from pulses, for the servers of its shards. Thread-safe. */
final class NodeNews implements Presence.Host {

    /** A clock that has moved by more milliseconds may change the date of a shard. */
    private static final long CLOCK_STEP = 125;

    private static final int AFFORDABLE = 16;

    private final AtomicLong codeChanges = new AtomicLong();
    private final AtomicLong clockChanges = new AtomicLong();
    private volatile Map<NodeId, Long> clockOffsets = Map.of();
    private volatile Set<NodeId> heard = Set.of();
    private volatile boolean allowsPulses;
    private volatile int awake;
    private volatile boolean isShortOfCpu;

    @Override
    public int crowding() {
        return awake / AFFORDABLE;
    }

    void noteAwake(int shards) {
        awake = shards;
    }

    @Override
    public boolean isShortOfCpu() {
        return isShortOfCpu;
    }

    void noteCpu(boolean isShort) {
        isShortOfCpu = isShort;
    }

    @Override
    public boolean allowsPulses() {
        return allowsPulses;
    }

    void noteLevelOfMain(int formatLevel) {
        allowsPulses = formatLevel >= FormatLevel.SIXTH;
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
