package io.balsa.shard;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The sizes of all groups as one node knows them, and the age of those that it no longer learns. Immutable.
 *
 * <p>A group whose size is outdated may grow behind a split. So the groups whose sizes are current may fill only a part
 * of the room that was free when all were known. Leaders that cannot reach each other each count the others, so their
 * parts add up to that room at most.
 */
final class KnownSizes {
    static final KnownSizes NONE = new KnownSizes(new Moment(0, Map.of()), Map.of(), Set.of(), Map.of(), 0);

    /** While a size has been unknown since the start, the others may grow by this part of the quota at most. */
    private static final int BLIND_PART = 8;

    private static final Moment BEFORE_START = new Moment(-1, Map.of());

    private final Moment now;

    /** The first current size of each group. */
    private final Map<String, Long> first;

    private final Set<String> current;

    /** For each other group, the last moment at which its size was current. */
    private final Map<String, Moment> outdated;

    private final int unreachableNodes;

    private record Moment(long number, Map<String, Long> sizes) {}

    private KnownSizes(
            Moment now,
            Map<String, Long> first,
            Set<String> current,
            Map<String, Moment> outdated,
            int unreachableNodes) {
        this.now = now;
        this.first = first;
        this.current = current;
        this.outdated = outdated;
        this.unreachableNodes = unreachableNodes;
    }

    /**
     * @param sizes the last known size of every group
     * @param reporting the groups whose sizes are current
     * @param unreachable how many nodes this one does not reach in both directions
     */
    KnownSizes next(Map<String, Long> sizes, Set<String> reporting, int unreachable) {
        Map<String, Long> firstSizes = new HashMap<>(first);
        firstSizes.keySet().retainAll(sizes.keySet());
        Map<String, Moment> ages = new HashMap<>();
        sizes.forEach((group, size) -> {
            if (reporting.contains(group)) {
                firstSizes.putIfAbsent(group, size);
            } else if (unreachable > 0) {
                ages.put(group, current.contains(group) ? now : outdated.getOrDefault(group, BEFORE_START));
            }
        });
        // While all nodes are in reach, a group without a report has no leader, and so cannot grow.
        Set<String> known = unreachable == 0 ? sizes.keySet() : reporting;
        return new KnownSizes(new Moment(now.number() + 1, sizes), firstSizes, known, ages, unreachable);
    }

    long of(String group) {
        return now.sizes().getOrDefault(group, 0L);
    }

    /** Whether any group may grow without this node learning of it. */
    boolean mayMissGrowth() {
        return unreachableNodes > 0 && !outdated.isEmpty();
    }

    /** Returns the bytes that must stay free on a node with these groups, for those that may grow unseen. */
    long withheld(long limit, Collection<String> groups) {
        List<Moment> ages =
                groups.stream().map(outdated::get).filter(Objects::nonNull).toList();
        int otherParts = Math.min(unreachableNodes, ages.size());
        if (otherParts == 0) {
            return 0;
        }
        Moment oldest =
                ages.stream().min(Comparator.comparingLong(Moment::number)).orElseThrow();
        List<Long> sizes = groups.stream().map(group -> sizeAt(oldest, group)).toList();
        long free = Math.max(0, QuotaLedger.free(limit, sizes));
        long part = free / (1 + otherParts);
        return free - (oldest.equals(BEFORE_START) ? Math.min(part, limit / BLIND_PART) : part);
    }

    private long sizeAt(Moment moment, String group) {
        return moment.sizes().getOrDefault(group, first.getOrDefault(group, of(group)));
    }
}
