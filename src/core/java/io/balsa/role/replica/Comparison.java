package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the digests of this server with those that other members have made at the same index.
 *
 * <p>Two digests are compared only if they have the same name and were made in the same way. A machine that one member
 * does not have yet, or that has a digest of its own only on some, is no difference.
 */
final class Comparison {
    private final Digests own;
    private final SortedMap<NodeId, Hello.Replica> others = new TreeMap<>();

    /** @param members what the other members have said last; those with digests of another index are left out */
    Comparison(Digests own, Map<NodeId, Hello.Replica> members) {
        this.own = own;
        others.putAll(members);
        others.values().removeIf(other -> own.index() == 0 || other.digests().index() != own.index());
    }

    long index() {
        return own.index();
    }

    /** For each member that was compared, the names of the parts in which it differs from this server. */
    SortedMap<NodeId, SortedSet<String>> differences() {
        SortedMap<NodeId, SortedSet<String>> differences = new TreeMap<>();
        others.forEach((member, other) -> differences.put(member, differing(own, other.digests(), part -> true)));
        return differences;
    }

    /** The machines that this server or a member that was compared says it has no digest of. */
    Set<String> leftOutWith(NodeId member) {
        return Stream.of(own, others.get(member).digests())
                .flatMap(digests -> digests.leftOut().orElse(List.of()).stream())
                .map(Digests.LeftOut::name)
                .collect(Collectors.toSet());
    }

    /**
     * The members that have one state, another than this server's, if they are a majority of the voters. They must
     * agree on all machines: by a majority for each machine, every server could be in a minority. Suspended members do
     * not count for the same reason.
     *
     * @param trustSnapshots whether hashes of snapshots count like exact digests
     */
    Optional<Set<NodeId>> opposingMajority(Configuration configuration, boolean trustSnapshots) {
        Predicate<Digests.Part> counts = part -> part.exact() || trustSnapshots;
        SortedMap<NodeId, Digests> opposing = new TreeMap<>();
        others.forEach((member, other) -> {
            if (!other.suspended() && !differing(own, other.digests(), counts).isEmpty()) {
                opposing.put(member, other.digests());
            }
        });
        return opposing.values().stream()
                .map(state -> agreeing(state, opposing, counts))
                .filter(configuration::isQuorum)
                .findFirst();
    }

    /** The members that have all digests of {@code state} that count, and no others. */
    private static Set<NodeId> agreeing(Digests state, Map<NodeId, Digests> members, Predicate<Digests.Part> counts) {
        SortedMap<NodeId, Digests> agreeing = new TreeMap<>(members);
        agreeing.values().removeIf(other -> !counting(state, counts).equals(counting(other, counts)));
        return agreeing.keySet();
    }

    private static Set<Digests.Part> counting(Digests digests, Predicate<Digests.Part> counts) {
        return Set.copyOf(digests.parts().stream().filter(counts).toList());
    }

    private static SortedSet<String> differing(Digests one, Digests other, Predicate<Digests.Part> counts) {
        SortedSet<String> names = new TreeSet<>();
        if (one.equals(other)) {
            return names;
        }
        for (Digests.Part part : one.parts()) {
            if (counts.test(part) && other.parts().stream().anyMatch(part::contradicts)) {
                names.add(part.name());
            }
        }
        return names;
    }
}
