package io.balsa.role.replica;

import static java.util.stream.Collectors.joining;

import io.balsa.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The result of this server's last comparison with each other member. A difference is kept until the next comparison
 * with that member.
 */
final class Differences {
    private final SortedMap<NodeId, Difference> differing = new TreeMap<>();
    private final Map<NodeId, Long> agreedAt = new TreeMap<>();

    private record Difference(long index, SortedSet<String> parts) {}

    /** Takes the results of a comparison, and forgets the servers that are not among these members. */
    void update(Comparison comparison, Set<NodeId> members) {
        comparison.differences().forEach((member, parts) -> {
            Set<String> leftOut = comparison.leftOutWith(member);
            if (!parts.isEmpty()) {
                differing.put(member, new Difference(comparison.index(), parts));
            } else if (leftOut.isEmpty()) {
                differing.remove(member);
                agreedAt.put(member, comparison.index());
            } else {
                differing.computeIfPresent(
                        member, (same, known) -> Collections.disjoint(known.parts(), leftOut) ? null : known);
            }
        });
        differing.keySet().retainAll(members);
        agreedAt.keySet().retainAll(members);
    }

    /** Forgets all differences, because this server has another state now. */
    void clear() {
        differing.clear();
    }

    /**
     * The last index at which the members that differ now still agreed with this server. If none differs, it is the
     * last index at which any member agreed.
     */
    long agreedIndex() {
        return differing.keySet().stream()
                .mapToLong(member -> agreedAt.getOrDefault(member, 0L))
                .min()
                .orElse(agreedAt.values().stream()
                        .mapToLong(Long::longValue)
                        .max()
                        .orElse(0));
    }

    /** Whether a member differs in the part with this name. */
    boolean isIn(String part) {
        return differing.values().stream()
                .anyMatch(difference -> difference.parts().contains(part));
    }

    /** Says which members differ in which machines; empty when none does. */
    Optional<String> describe(NodeId self) {
        if (differing.isEmpty()) {
            return Optional.empty();
        }
        String others = differing.entrySet().stream()
                .map(other -> "from " + other.getKey() + " in "
                        + String.join(", ", other.getValue().parts()) + " at index "
                        + other.getValue().index())
                .collect(joining(", and "));
        String agreed = agreedIndex() == 0
                ? "no comparison has agreed since its start"
                : "the last index that agreed is " + agreedIndex();
        return Optional.of("the state of " + self + " differs " + others + "; " + agreed);
    }
}
