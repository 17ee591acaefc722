package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The members of a cluster, and which of them are voters (§6).
 *
 * <p>While {@code outgoing} is not empty the configuration is joint (C<sub>old,new</sub>): every decision needs a
 * majority of {@code voters} and a majority of {@code outgoing}. Members that are in neither set are learners.
 *
 * @param members every server, voting or not, with the address at which its peers reach it
 * @param voters the servers whose votes and acknowledgements count
 * @param outgoing the voters of the previous configuration while voters are being changed; otherwise empty
 * @param leaving members that leave the cluster when the change is complete
 * @param storageIds the data folder that a voter must have for its votes and acknowledgements to count. A voter without
 *     one here was among the first members; each server accepts it only with the folder that it first saw it with.
 * @param formatLevel what every member can read; see {@link FormatLevel}
 * @param decisions the quota, the generation and the skipped commands
 */
public record Configuration(
        SortedMap<NodeId, String> members,
        SortedSet<NodeId> voters,
        SortedSet<NodeId> outgoing,
        SortedSet<NodeId> leaving,
        SortedMap<NodeId, Long> storageIds,
        int formatLevel,
        @InternalApi Decisions decisions) {

    /**
     * Replaces the storage id of a voter whose data folder was set back to an older state. No folder has this id, so
     * the voter does not count until it is replaced.
     */
    public static final long SET_BACK = 0;

    /** No members: the configuration of a server that is to join a cluster and has not heard from it yet. */
    public static final Configuration NONE = of(Map.of());

    /**
     * @throws IllegalArgumentException when a set names a server that is not a member, a voter is leaving, or a storage
     *     id belongs to no voter
     */
    public Configuration {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        outgoing = Collections.unmodifiableSortedSet(new TreeSet<>(outgoing));
        leaving = Collections.unmodifiableSortedSet(new TreeSet<>(leaving));
        storageIds = Collections.unmodifiableSortedMap(new TreeMap<>(storageIds));
        if (!members.keySet().containsAll(voters) || !members.keySet().containsAll(outgoing)) {
            throw new IllegalArgumentException("every voter must be a member: " + voters + outgoing + " of " + members);
        }
        if (!members.keySet().containsAll(leaving) || !Collections.disjoint(voters, leaving)) {
            throw new IllegalArgumentException("a leaving server must be a member and no voter: " + leaving);
        }
        for (NodeId node : storageIds.keySet()) {
            if (!voters.contains(node) && !outgoing.contains(node)) {
                throw new IllegalArgumentException("a storage id is given for " + node + ", which is no voter");
            }
        }
    }

    /** A configuration without decisions. */
    public Configuration(
            SortedMap<NodeId, String> members,
            SortedSet<NodeId> voters,
            SortedSet<NodeId> outgoing,
            SortedSet<NodeId> leaving,
            SortedMap<NodeId, Long> storageIds,
            int formatLevel) {
        this(members, voters, outgoing, leaving, storageIds, formatLevel, Decisions.NONE);
    }

    /** A configuration at the first format level. */
    public Configuration(
            SortedMap<NodeId, String> members,
            SortedSet<NodeId> voters,
            SortedSet<NodeId> outgoing,
            SortedSet<NodeId> leaving,
            SortedMap<NodeId, Long> storageIds) {
        this(members, voters, outgoing, leaving, storageIds, FormatLevel.FIRST);
    }

    /** A configuration that no member is leaving and that names no data folders. */
    public Configuration(SortedMap<NodeId, String> members, SortedSet<NodeId> voters, SortedSet<NodeId> outgoing) {
        this(members, voters, outgoing, Collections.emptySortedSet(), Collections.emptySortedMap());
    }

    /** A configuration in which every member votes. */
    public static Configuration of(Map<NodeId, String> members) {
        return new Configuration(new TreeMap<>(members), new TreeSet<>(members.keySet()), new TreeSet<>());
    }

    /** The configuration that follows this joint one when it is committed: C<sub>new</sub>. */
    public Configuration completed() {
        SortedMap<NodeId, String> staying = new TreeMap<>(members);
        staying.keySet().removeAll(leaving);
        SortedMap<NodeId, Long> known = new TreeMap<>(storageIds);
        known.keySet().retainAll(voters);
        return new Configuration(
                staying,
                voters,
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                known,
                formatLevel,
                decisions);
    }

    public boolean isMember(NodeId node) {
        return members.containsKey(node);
    }

    /** Whether the node is a member that does not vote (thesis §4.2.1). */
    public boolean isLearner(NodeId node) {
        return isMember(node) && !isVoter(node);
    }

    /** The data folder that this voter must have; empty when the configuration does not name one. */
    public Optional<Long> storageOf(NodeId node) {
        return Optional.ofNullable(storageIds.get(node));
    }

    /** Whether the voter's data folder was set back, and the voter has not been replaced since. */
    public boolean isSetBack(NodeId node) {
        Long known = storageIds.get(node);
        return known != null && known == SET_BACK;
    }

    /** The same configuration, in which this voter is marked as set back and no longer counts. */
    public Configuration settingBack(NodeId voter) {
        SortedMap<NodeId, Long> known = new TreeMap<>(storageIds);
        known.put(voter, SET_BACK);
        return new Configuration(members, voters, outgoing, leaving, known, formatLevel, decisions);
    }

    /** The same configuration at another format level. */
    public Configuration atFormatLevel(int level) {
        return new Configuration(members, voters, outgoing, leaving, storageIds, level, decisions);
    }

    /** Returns what the entries after this configuration mean. */
    @InternalApi
    public FormatLevel.Rules rules() {
        return new FormatLevel.Rules(formatLevel);
    }

    /** The same configuration with other decisions. */
    public Configuration with(Decisions others) {
        return new Configuration(members, voters, outgoing, leaving, storageIds, formatLevel, others);
    }

    /** The same configuration with other members or addresses. Votes and data folders stay as they are. */
    @InternalApi
    public Configuration withMembers(SortedMap<NodeId, String> others) {
        return new Configuration(others, voters, outgoing, leaving, storageIds, formatLevel, decisions);
    }

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /** Whether the node's vote counts in any half of this configuration. */
    public boolean isVoter(NodeId node) {
        return voters.contains(node) || outgoing.contains(node);
    }

    /**
     * The next voter after a node in the order of their names; after the last one comes the first. Empty when there is
     * no other voter.
     */
    public Optional<NodeId> voterAfter(NodeId node) {
        for (NodeId voter : voters) {
            if (voter.compareTo(node) > 0) {
                return Optional.of(voter);
            }
        }
        return voters.isEmpty() || voters.first().equals(node) ? Optional.empty() : Optional.of(voters.first());
    }

    /**
     * Whether these nodes contain a majority of the voters; in a joint configuration, a majority of each half. Nodes
     * that are no voters do not count.
     */
    public boolean isQuorum(Set<NodeId> nodes) {
        return isMajority(nodes, voters) && (!isJoint() || isMajority(nodes, outgoing));
    }

    /**
     * The highest value that a quorum has reached. The value may be an index, which gives the commit index from the
     * match indexes, a confirmation round, or the moment of last contact.
     */
    public long quorumReached(ToLongFunction<NodeId> reached) {
        long incoming = majorityReached(voters, reached);
        return isJoint() ? Math.min(incoming, majorityReached(outgoing, reached)) : incoming;
    }

    private static boolean isMajority(Set<NodeId> nodes, SortedSet<NodeId> of) {
        long counted = of.stream().filter(nodes::contains).count();
        return counted > of.size() / 2;
    }

    private static long majorityReached(SortedSet<NodeId> of, ToLongFunction<NodeId> reached) {
        if (of.isEmpty()) {
            return Long.MIN_VALUE;
        }
        long[] numbers = new long[of.size()];
        int filled = 0;
        for (NodeId node : of) {
            numbers[filled++] = reached.applyAsLong(node);
        }
        Arrays.sort(numbers);
        return numbers[(numbers.length - 1) / 2];
    }

    /** An allotment changes as the data grows, which is no news to a subscriber. */
    @InternalApi
    public boolean equalsButForAllotment(Configuration other) {
        return with(decisions.allotting(other.decisions.allotment())).equals(other);
    }
}
