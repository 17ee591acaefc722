package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of {@link Admin#verify}: the digests of the members' states at one index. Later versions may add
 * components.
 *
 * @param index of the entry at which the members have digested their states
 * @param digests of the members that were compared, by their ids
 * @param omitted the other members by their ids, each with the reason
 * @param suspended the ids of the members that are suspended, because this comparison or an earlier one has found them
 *     in the minority
 * @param agreedIndex the last index at which all of these members are known to have agreed; 0 for none
 * @param shards the result of each shard, by its name. The components before it are about the main group
 * @param unverified why other shards could not be compared; each message begins with the shard
 */
public record Verification(
        long index,
        @InternalApi SortedMap<String, Digests> digests,
        SortedMap<String, Omission> omitted,
        List<String> suspended,
        long agreedIndex,
        Map<String, Verification> shards,
        List<RuntimeException> unverified) {
    @InternalApi
    public Verification {
        digests = Collections.unmodifiableSortedMap(new TreeMap<>(digests));
        omitted = Collections.unmodifiableSortedMap(new TreeMap<>(omitted));
        suspended = List.copyOf(suspended);
        shards = Collections.unmodifiableMap(new LinkedHashMap<>(shards));
        unverified = List.copyOf(unverified);
    }

    /** Creates the result of one group. */
    @InternalApi
    public Verification(
            long index,
            SortedMap<String, Digests> digests,
            SortedMap<String, Omission> omitted,
            List<String> suspended,
            long agreedIndex) {
        this(index, digests, omitted, suspended, agreedIndex, Map.of(), List.of());
    }

    Verification with(Map<String, Verification> ofShards, List<RuntimeException> failures) {
        return new Verification(index, digests, omitted, suspended, agreedIndex, ofShards, failures);
    }

    /** Why a member was not compared. */
    public enum Omission {
        /** It does not answer. */
        UNREACHABLE,
        /** It is suspended, and has no digests for this index. */
        SUSPENDED,
        /** It is blocked: its state machine fails on an earlier command. */
        HELD,
        /** It had no digests for this index in time. */
        LATE
    }

    /**
     * Returns whether all members that were compared have the same state in all their machines, and no member is
     * suspended. It is false when a machine was {@link #leftOut}, and unless all {@link #shards} are sound.
     */
    public boolean isSound() {
        return isGroupSound()
                && unverified.isEmpty()
                && shards.values().stream().allMatch(Verification::isSound);
    }

    /** Does {@link #isSound} without the shards. */
    @InternalApi
    public boolean isGroupSound() {
        return differing().isEmpty() && suspended.isEmpty() && leftOut().isEmpty();
    }

    /** Returns the machines that have given no digest by their names, each with the ids of those members. */
    public SortedMap<String, List<String>> leftOut() {
        SortedMap<String, List<String>> machines = new TreeMap<>();
        digests.forEach((id, own) -> own.leftOut()
                .orElse(List.of())
                .forEach(machine -> machines.computeIfAbsent(machine.name(), any -> new ArrayList<>())
                        .add(id)));
        return machines;
    }

    /** Returns whether another comparison may include the machines that this one has left out. */
    boolean isWorthRepeating() {
        List<Digests.LeftOut> missing = digests.values().stream()
                .flatMap(own -> own.leftOut().orElse(List.of()).stream())
                .toList();
        return !missing.isEmpty()
                && missing.stream().noneMatch(Digests.LeftOut::failed)
                && differing().isEmpty();
    }

    /** Returns the names of the {@linkplain Digests.Part parts} in which members differ, in alphabetical order. */
    public List<String> differing() {
        return differing(digests.values());
    }

    private static List<String> differing(Collection<Digests> all) {
        List<Digests.Part> parts =
                all.stream().flatMap(one -> one.parts().stream()).toList();
        return parts.stream()
                .filter(part -> parts.stream().anyMatch(part::contradicts))
                .map(Digests.Part::name)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Compares the members' digests. Of the indexes from {@code least} on, it chooses the one for which most members
     * have digests.
     */
    static Verification of(Collection<Status> answers, long least) {
        SortedMap<String, Replica> replicas = new TreeMap<>();
        List<String> members =
                Survey.newest(answers).peers().stream().map(Peer::node).toList();
        answers.stream()
                .filter(status -> members.contains(status.node()))
                .forEach(status -> status.replica().ifPresent(replica -> replicas.put(status.node(), replica)));
        long index = commonIndex(replicas.values(), least);
        SortedMap<String, Digests> digests = new TreeMap<>();
        SortedMap<String, Omission> omitted = new TreeMap<>();
        for (String id : members) {
            Optional<Replica> replica = Optional.ofNullable(replicas.get(id));
            replica.map(Replica::digests)
                    .filter(own -> own.index() == index)
                    .ifPresentOrElse(own -> digests.put(id, own), () -> omitted.put(id, omission(replica)));
        }
        List<String> suspended = replicas.keySet().stream()
                .filter(id -> isSuspended(replicas.get(id)))
                .toList();
        Verification agreed = new Verification(index, digests, omitted, suspended, index);
        return agreed.isSound()
                ? agreed
                : new Verification(index, digests, omitted, suspended, lastAgreed(replicas.values()));
    }

    private static long commonIndex(Collection<Replica> replicas, long least) {
        Map<Long, Long> members = replicas.stream()
                .map(replica -> replica.digests().index())
                .filter(index -> index >= least)
                .collect(Collectors.groupingBy(index -> index, Collectors.counting()));
        return members.keySet().stream()
                .max(Comparator.<Long, Long>comparing(members::get).thenComparing(Comparator.naturalOrder()))
                .orElse(least);
    }

    private static long lastAgreed(Collection<Replica> replicas) {
        return replicas.stream().mapToLong(Replica::agreedIndex).min().orElse(0);
    }

    private static Omission omission(Optional<Replica> replica) {
        if (replica.isEmpty()) {
            return Omission.UNREACHABLE;
        }
        if (isSuspended(replica.get())) {
            return Omission.SUSPENDED;
        }
        return replica.get().poisonIndex() == 0 ? Omission.LATE : Omission.HELD;
    }

    static boolean isSuspended(Replica replica) {
        return replica.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.REPLICA_SUSPENDED));
    }
}
