package io.balsa.model;

import io.balsa.InternalApi;
import io.balsa.LowLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What leaders have decided for all members, besides who the members are. It is part of a {@link Configuration} from
 * format level 4 on, so every replica learns it at the same index, and snapshots and backups have it.
 *
 * @param quotaBytes how large the replicated state may grow; 0 for no limit
 * @param generation grows with each restore and each forced recovery; 0 before the first
 * @param restored whether the log was restored or recovered by force, and no leader has chosen the next generation yet
 * @param skipped the indexes of the last {@value #MAX_SKIPPED} commands that an operator had skipped, oldest first
 * @param versions the version that the cluster runs of each state machine, by its name; it has none of version 1
 * @param diskQuota how large the state on disk may grow
 * @param layouts for Balsa's own use
 */
@LowLevel
public record Decisions(
        long quotaBytes,
        long generation,
        boolean restored,
        List<Long> skipped,
        SortedMap<String, Integer> versions,
        DiskQuota diskQuota,
        List<ShardLayout> layouts) {
    /** The decisions of a new cluster, and of every cluster below format level 4. */
    public static final Decisions NONE = new Decisions(0, 0, false, List.of());

    public static final int MAX_SKIPPED = 100;

    @InternalApi
    public Decisions {
        skipped = List.copyOf(skipped);
        layouts = List.copyOf(layouts);
        SortedMap<String, Integer> above = new TreeMap<>(versions);
        above.values().removeIf(version -> version <= 1);
        versions = Collections.unmodifiableSortedMap(above);
    }

    /** Decisions of a cluster that is one Raft group. */
    public Decisions(
            long quotaBytes,
            long generation,
            boolean restored,
            List<Long> skipped,
            SortedMap<String, Integer> versions,
            DiskQuota diskQuota) {
        this(quotaBytes, generation, restored, skipped, versions, diskQuota, List.of());
    }

    /** Decisions without state on disk. */
    public Decisions(
            long quotaBytes,
            long generation,
            boolean restored,
            List<Long> skipped,
            SortedMap<String, Integer> versions) {
        this(quotaBytes, generation, restored, skipped, versions, DiskQuota.NONE);
    }

    /** Decisions with version 1 of all state machines, and no state on disk. */
    public Decisions(long quotaBytes, long generation, boolean restored, List<Long> skipped) {
        this(quotaBytes, generation, restored, skipped, Collections.emptySortedMap(), DiskQuota.NONE);
    }

    /** Returns the version that the cluster runs of a state machine. */
    public int version(String machine) {
        return versions.getOrDefault(machine, 1);
    }

    /** The same decisions, with this version of a state machine. */
    public Decisions playing(String machine, int version) {
        SortedMap<String, Integer> next = new TreeMap<>(versions);
        next.put(machine, version);
        return new Decisions(quotaBytes, generation, restored, skipped, next, diskQuota, layouts);
    }

    public Decisions withQuota(long bytes) {
        return new Decisions(bytes, generation, restored, skipped, versions, diskQuota, layouts);
    }

    public Decisions withDiskQuota(DiskQuota next) {
        return new Decisions(quotaBytes, generation, restored, skipped, versions, next, layouts);
    }

    /** The same decisions in a log that was restored or recovered by force. */
    public Decisions afterRestore() {
        return new Decisions(quotaBytes, generation, true, skipped, versions, diskQuota, layouts);
    }

    public Decisions inGeneration(long next) {
        return new Decisions(quotaBytes, next, false, skipped, versions, diskQuota, layouts);
    }

    /** The same decisions, with one more command that no replica applies. */
    public Decisions skipping(long index) {
        List<Long> more = new ArrayList<>(skipped);
        more.add(index);
        List<Long> last = more.subList(Math.max(0, more.size() - MAX_SKIPPED), more.size());
        return new Decisions(quotaBytes, generation, restored, last, versions, diskQuota, layouts);
    }

    /** Returns the layouts of all sets of shards, in the order in which they were placed. */
    @InternalApi
    @Override
    public List<ShardLayout> layouts() {
        return layouts;
    }

    /** Returns the layout of a set of shards; empty until the set is placed. */
    @InternalApi
    public Optional<ShardLayout> layout(String set) {
        return layouts.stream()
                .filter(layout -> layout.set().name().equals(set))
                .findFirst();
    }

    /** The same decisions, with one more set of shards. It needs format level 5. */
    @InternalApi
    public Decisions placing(ShardLayout layout) {
        List<ShardLayout> more = new ArrayList<>(layouts);
        more.add(layout);
        return new Decisions(quotaBytes, generation, restored, skipped, versions, diskQuota, more);
    }

    /** Names layouts only if there are any, because this text is in the log of every cluster. */
    @Override
    public String toString() {
        return "Decisions[quotaBytes=" + quotaBytes + ", generation=" + generation + ", restored=" + restored
                + ", skipped=" + skipped + ", versions=" + versions + ", diskQuota=" + diskQuota
                + (layouts.isEmpty() ? "" : ", layouts=" + layouts) + "]";
    }
}
