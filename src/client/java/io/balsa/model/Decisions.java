package io.balsa.model;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What leaders have decided for all members, besides who the members are. It is part of a {@link Configuration}
 * from format level 4 on, so every replica learns it at the same index, and snapshots and backups have it.
 *
 * @param quotaBytes how large the replicated state may grow; 0 for no limit
 * @param generation grows with each restore and each forced recovery; 0 before the first
 * @param restored whether the log was restored or recovered by force, and no leader has chosen the next
 *     generation yet
 * @param skipped the indexes of the last {@value #MAX_SKIPPED} commands that an operator had skipped, oldest
 *     first
 * @param versions the version that the cluster runs of each state machine, by its name; it has none of version
 *     1
 * @param diskQuota how large the state on disk may grow
 * @param sharding for Balsa's own use
 * @param skipCauses for Balsa's own use
 * @param allotment for Balsa's own use
 */
@InternalApi
public record Decisions(
        long quotaBytes,
        long generation,
        boolean restored,
        List<Long> skipped,
        SortedMap<String, Integer> versions,
        DiskQuota diskQuota,
        Sharding sharding,
        List<SkipCause> skipCauses,
        Optional<Allotment> allotment) {
    /** The decisions of a new cluster, and of every cluster below format level 4. */
    public static final Decisions NONE = new Decisions(0, 0, false, List.of());

    public static final int MAX_SKIPPED = 100;

    public Decisions {
        skipped = List.copyOf(skipped);
        List<Long> indexes = skipped;
        skipCauses = skipCauses.stream()
                .filter(cause -> indexes.contains(cause.index()))
                .toList();
        SortedMap<String, Integer> above = new TreeMap<>(versions);
        above.values().removeIf(version -> version <= 1);
        versions = Collections.unmodifiableSortedMap(above);
    }

    /** Decisions with version 1 of all state machines, and no state on disk. */
    public Decisions(long quotaBytes, long generation, boolean restored, List<Long> skipped) {
        this(
                quotaBytes,
                generation,
                restored,
                skipped,
                Collections.emptySortedMap(),
                DiskQuota.NONE,
                Sharding.NONE,
                List.of(),
                Optional.empty());
    }

    /** Returns the version that the cluster runs of a state machine. */
    public int version(String machine) {
        return versions.getOrDefault(machine, 1);
    }

    /** The same decisions, with this version of a state machine. */
    public Decisions playing(String machine, int version) {
        SortedMap<String, Integer> next = new TreeMap<>(versions);
        next.put(machine, version);
        return new Decisions(
                quotaBytes, generation, restored, skipped, next, diskQuota, sharding, skipCauses, allotment);
    }

    public Decisions withQuota(long bytes) {
        return new Decisions(
                bytes, generation, restored, skipped, versions, diskQuota, sharding, skipCauses, allotment);
    }

    public Decisions withDiskQuota(DiskQuota next) {
        return new Decisions(
                quotaBytes, generation, restored, skipped, versions, next, sharding, skipCauses, allotment);
    }

    /** The same decisions in a log that was restored or recovered by force. */
    public Decisions afterRestore() {
        return new Decisions(
                quotaBytes, generation, true, skipped, versions, diskQuota, sharding, skipCauses, allotment);
    }

    public Decisions inGeneration(long next) {
        return new Decisions(quotaBytes, next, false, skipped, versions, diskQuota, sharding, skipCauses, allotment);
    }

    /** The same decisions, with one more command that no replica applies. */
    public Decisions skipping(long index) {
        List<Long> more = new ArrayList<>(skipped);
        more.add(index);
        List<Long> last = more.subList(Math.max(0, more.size() - MAX_SKIPPED), more.size());
        return new Decisions(
                quotaBytes, generation, restored, last, versions, diskQuota, sharding, skipCauses, allotment);
    }

    /** The same decisions, with others about shards. These need format level 5. */
    public Decisions with(Sharding next) {
        return new Decisions(
                quotaBytes, generation, restored, skipped, versions, diskQuota, next, skipCauses, allotment);
    }

    /** The same decisions, with the cause of one of their skips. It needs format level 6. */
    public Decisions with(SkipCause cause) {
        List<SkipCause> more = new ArrayList<>(skipCauses);
        more.add(cause);
        return new Decisions(quotaBytes, generation, restored, skipped, versions, diskQuota, sharding, more, allotment);
    }

    /** The same decisions, with another allotment or none. One needs format level 6. */
    public Decisions allotting(Optional<Allotment> next) {
        return new Decisions(
                quotaBytes, generation, restored, skipped, versions, diskQuota, sharding, skipCauses, next);
    }

    /** Returns the sizes from which on the replicas refuse commands. */
    public Allotment limits() {
        return allotment.orElseGet(() -> new Allotment(quotaBytes, diskQuota.bytes()));
    }

    /** Names shards only if there are any, because this text is in the log of every cluster. */
    @Override
    public String toString() {
        return "Decisions[quotaBytes=" + quotaBytes + ", generation=" + generation + ", restored=" + restored
                + ", skipped=" + skipped + ", versions=" + versions + ", diskQuota=" + diskQuota
                + (sharding.equals(Sharding.NONE) ? "" : ", sharding=" + sharding) + "]";
    }
}
