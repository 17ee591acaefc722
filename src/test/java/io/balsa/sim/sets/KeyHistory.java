package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What all programs have done in the key-value set. Each put has a key of its own, which is its number. */
final class KeyHistory {
    static final String MAP = "puts";

    final Calls puts = new Calls();

    /** For each put, those that were acknowledged before it began. */
    private final Map<Long, Set<Long>> earlier = new HashMap<>();

    private final Map<String, Counter> counters = new TreeMap<>();
    private final Map<String, Holder> holders = new HashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();

    private record Holder(SetProgram program, Held held) {}

    /** The increments of a counter, and the sums that they have returned. */
    record Counter(Calls increments, NavigableSet<Long> sums) {
        long newest() {
            return sums.isEmpty() ? 0 : sums.last();
        }
    }

    /** What one watch of the whole map has got. */
    final class Watcher {
        private final SetProgram program;
        private final Map<Long, Long> indexes = new TreeMap<>();
        private final long[] newest = new long[SetRun.KEYS.count()];

        private Watcher(SetProgram program) {
            this.program = program;
        }

        void onChange(SharedMap.Change change) {
            long put = Long.parseLong(change.key());
            assertThat(change.value()).as("the value of a change").contains(change.key());
            assertThat(indexes.put(put, change.index()))
                    .as("%s comes once", change)
                    .isNull();
            assertThat(change.index()).as("the order of %s", change).isGreaterThanOrEqualTo(newest[shardOf(put)]);
            newest[shardOf(put)] = change.index();
        }

        /** A program that has ended may lack some of the changes with its newest index. */
        private void requireOrder() {
            indexes.forEach((put, index) -> assertThat(earlier.get(put))
                    .as("%s has got the earlier puts of a shard before %s", program.id, put)
                    .filteredOn(before -> shardOf(before) == shardOf(put))
                    .allMatch(before -> indexes.getOrDefault(before, newest[shardOf(put)]) <= index));
        }
    }

    static int shardOf(long put) {
        return SetRun.KEYS.shardOf(MAP + "/" + put);
    }

    long beginPut() {
        long put = puts.begin();
        earlier.put(put, puts.acknowledged());
        return put;
    }

    Counter counter(String name) {
        return counters.computeIfAbsent(name, first -> new Counter(new Calls(), new TreeSet<>()));
    }

    Watcher watcher(SetProgram program) {
        Watcher watcher = new Watcher(program);
        watchers.add(watcher);
        return watcher;
    }

    /** A program that was paused may learn of a grant that it has lost already. */
    void onGrant(String lock, SetProgram program, Held held) {
        Holder last = held.isHeld() ? holders.put(lock, new Holder(program, held)) : null;
        if (last != null) {
            assertThat(last.program().isRunning() && last.held().isHeld())
                    .as("%s still holds %s", last.program().id, last.held())
                    .isFalse();
            assertThat(held.fence()).as("fences rise").isGreaterThan(last.held().fence());
        }
    }

    boolean haveWatchersAll(Set<Long> stored) {
        return watchers.stream()
                .filter(watcher -> watcher.program.isRunning())
                .allMatch(watcher -> watcher.indexes.keySet().equals(stored));
    }

    /** @param stored the puts that the map has in the end */
    void check(Set<Long> stored) {
        puts.requireExplained("puts", stored);
        watchers.forEach(Watcher::requireOrder);
    }
}
