package io.balsa.shard;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Starts the shards of a node a few at a time. A shard without a leader sends many messages, and hundreds of them would
 * delay each other's elections. All nodes take the same order, so the replicas of a shard start together.
 */
final class ShardStarts {

    private static final int AT_ONCE = 16;

    /** A shard that has found no leader after so many election timeouts holds up no other. */
    private static final int PATIENCE = 4;

    /** The first ticks do not count, because a cold node is slow before it has measured any delay. */
    private static final int COLD = 100;

    private final Deque<String> waiting = new ArrayDeque<>();
    private final Map<String, Long> startedAt = new HashMap<>();
    private final Consumer<String> start;
    private long ticks;

    ShardStarts(Consumer<String> start) {
        this.start = start;
    }

    void add(String group) {
        waiting.remove(group);
        waiting.add(group);
        proceed();
    }

    /**
     * @param timeout the election timeout in force, in ticks
     * @param lacksMajority whether too few nodes of a shard are up, so that it is of no use to wait for its leader
     */
    void tick(long timeout, Predicate<String> knowsLeader, Predicate<String> lacksMajority) {
        ticks++;
        startedAt.keySet().removeIf(knowsLeader.or(lacksMajority));
        startedAt.values().removeIf(since -> ticks - Math.max(since, COLD) > PATIENCE * timeout);
        proceed();
    }

    private void proceed() {
        while (!waiting.isEmpty() && startedAt.size() < AT_ONCE) {
            startedAt.put(waiting.element(), ticks);
            start.accept(waiting.remove());
        }
    }
}
