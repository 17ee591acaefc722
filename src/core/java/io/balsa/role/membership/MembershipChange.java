package io.balsa.role.membership;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A membership change that an operator has asked for, and the configurations that lead to it (§6).
 *
 * <p>A change of voters goes through a joint configuration, however the two sets of voters differ. Learners are added
 * and removed in one step, because no majority depends on them.
 *
 * @param add new members with their addresses
 * @param promote members that are to become voters
 * @param demote voters that are to become learners
 * @param remove members that are to leave the cluster
 * @param renew voters whose data folder is lost: they lose their vote and get it back as if they were promoted
 */
@InternalApi
public record MembershipChange(
        SortedMap<NodeId, String> add,
        SortedSet<NodeId> promote,
        SortedSet<NodeId> demote,
        SortedSet<NodeId> remove,
        SortedSet<NodeId> renew) {

    /** Parses the names and addresses in a request; empty when one of them is not valid. */
    public static Optional<MembershipChange> parse(Members members) {
        List<String> names = new ArrayList<>(members.add().keySet());
        List.of(members.promote(), members.demote(), members.remove(), members.renew())
                .forEach(group -> names.addAll(group));
        boolean valid = names.stream().allMatch(NodeId::isOne)
                && members.add().values().stream().allMatch(PeerAddress::isFull);
        if (!valid) {
            return Optional.empty();
        }
        SortedMap<NodeId, String> add = new TreeMap<>();
        members.add().forEach((name, address) -> add.put(NodeId.of(name), address));
        return Optional.of(new MembershipChange(
                add,
                nodes(members.promote()),
                nodes(members.demote()),
                nodes(members.remove()),
                nodes(members.renew())));
    }

    private static SortedSet<NodeId> nodes(List<String> names) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        names.forEach(name -> nodes.add(NodeId.of(name)));
        return nodes;
    }

    /** The change that adds one learner. */
    public static MembershipChange adding(NodeId node, String address) {
        SortedSet<NodeId> none = Collections.emptySortedSet();
        return new MembershipChange(new TreeMap<>(Map.of(node, address)), none, none, none, none);
    }

    /** The change that gives one learner a vote. */
    public static MembershipChange promoting(NodeId node) {
        SortedSet<NodeId> none = Collections.emptySortedSet();
        return new MembershipChange(Collections.emptySortedMap(), new TreeSet<>(Set.of(node)), none, none, none);
    }

    static MembershipChange removing(NodeId node) {
        SortedSet<NodeId> none = Collections.emptySortedSet();
        return new MembershipChange(Collections.emptySortedMap(), none, none, new TreeSet<>(Set.of(node)), none);
    }

    /** The change that gives a learner a vote, and removes these voters. */
    static MembershipChange swapping(NodeId learner, List<NodeId> voters) {
        SortedSet<NodeId> none = Collections.emptySortedSet();
        return new MembershipChange(
                Collections.emptySortedMap(), new TreeSet<>(Set.of(learner)), none, new TreeSet<>(voters), none);
    }

    /** Returns the reason why the change is impossible with the present members; empty when it is possible. */
    public Optional<Refusal> refusal(Configuration now) {
        return refusal(now, server -> false);
    }

    /**
     * Returns the reason why the change is impossible, but allows the removal of a former member, which changes
     * nothing.
     *
     * @param wasMember distinguishes a server that was removed earlier from a mistyped name
     */
    public Optional<Refusal> refusal(Configuration now, Predicate<NodeId> wasMember) {
        if (contradictsItself() || votersAfter(now).isEmpty()) {
            return Optional.of(Refusal.SENSELESS);
        }
        if (isTaken(now)) {
            return Optional.of(Refusal.TAKEN);
        }
        Set<NodeId> named = new TreeSet<>(promote);
        named.removeAll(add.keySet());
        List.of(demote, renew).forEach(named::addAll);
        remove.stream().filter(wasMember.negate()).forEach(named::add);
        return now.members().keySet().containsAll(named) ? Optional.empty() : Optional.of(Refusal.NOT_A_MEMBER);
    }

    /**
     * Whether a majority of the future voters is reachable, so that they can commit entries.
     *
     * @param heard the members that the leader hears; servers that are to be promoted need not be reachable yet,
     *     because the change waits for them
     */
    public boolean hasQuorum(Configuration now, Set<NodeId> heard) {
        Set<NodeId> up = new TreeSet<>(heard);
        promote.stream().filter(node -> !now.isVoter(node)).forEach(up::add);
        SortedSet<NodeId> voters = votersAfter(now);
        SortedMap<NodeId, String> members = new TreeMap<>();
        voters.forEach(voter -> members.put(voter, ""));
        return Configuration.of(members).isQuorum(up);
    }

    /** The servers that must catch up before the next step. */
    public SortedSet<NodeId> awaited(Configuration now) {
        SortedSet<NodeId> awaited = new TreeSet<>(promote);
        awaited.removeAll(now.voters());
        return isFirstStepDone(now) ? awaited : Collections.emptySortedSet();
    }

    /**
     * The next configuration to append; the present one when the change is complete.
     *
     * @param now the present configuration, which must be committed and not joint
     * @param storageIds the data folders of the servers, as far as the leader knows them
     */
    public Configuration next(Configuration now, Map<NodeId, Long> storageIds) {
        if (!Collections.disjoint(now.voters(), renew)) {
            SortedSet<NodeId> rest = new TreeSet<>(now.voters());
            rest.removeAll(renew);
            return joint(now, rest, Collections.emptySortedSet(), storageIds);
        }
        if (!isFirstStepDone(now)) {
            SortedMap<NodeId, String> members = new TreeMap<>(now.members());
            members.putAll(add);
            return now.withMembers(members);
        }
        SortedSet<NodeId> voters = votersAfter(now);
        if (!voters.equals(now.voters())) {
            SortedSet<NodeId> leaving = new TreeSet<>(remove);
            leaving.retainAll(now.members().keySet());
            return joint(now, voters, leaving, storageIds);
        }
        SortedMap<NodeId, String> members = new TreeMap<>(now.members());
        members.keySet().removeAll(remove);
        return now.withMembers(members);
    }

    /** The change that remains after voters with an empty data folder have lost their vote. */
    public MembershipChange renewed(Configuration before) {
        SortedSet<NodeId> again = new TreeSet<>(renew);
        again.retainAll(before.voters());
        again.addAll(promote);
        return new MembershipChange(add, again, demote, remove, Collections.emptySortedSet());
    }

    private boolean isFirstStepDone(Configuration now) {
        return Collections.disjoint(now.voters(), renew)
                && now.members().keySet().containsAll(add.keySet());
    }

    /** The voters when the change is complete. */
    public SortedSet<NodeId> votersAfter(Configuration now) {
        SortedSet<NodeId> voters = new TreeSet<>(now.voters());
        voters.addAll(promote);
        List.of(demote, remove, renew).forEach(nodes -> voters.removeAll(nodes));
        return voters;
    }

    private boolean contradictsItself() {
        Set<NodeId> once = new HashSet<>();
        for (SortedSet<NodeId> nodes : List.of(promote, demote, remove, renew)) {
            if (!Collections.disjoint(once, nodes)) {
                return true;
            }
            once.addAll(nodes);
        }
        once.removeAll(promote);
        return !Collections.disjoint(once, add.keySet());
    }

    /**
     * Whether a new member has the address of another one, or a name that differs from another only in upper and lower
     * case.
     */
    private boolean isTaken(Configuration now) {
        SortedMap<NodeId, String> members = new TreeMap<>(now.members());
        for (Map.Entry<NodeId, String> each : add.entrySet()) {
            String before = members.put(each.getKey(), each.getValue());
            if (before == null && now.members().keySet().stream().anyMatch(each.getKey()::isLike)) {
                return true;
            }
            if (before != null && !HostName.canonicalIn(before).equals(HostName.canonicalIn(each.getValue()))) {
                return true;
            }
        }
        members.replaceAll((member, address) -> HostName.canonicalIn(address));
        return new HashSet<>(members.values()).size() < members.size();
    }

    /** The joint configuration. It names the data folder of every voter, by which all servers recognize it. */
    private static Configuration joint(
            Configuration now, SortedSet<NodeId> voters, SortedSet<NodeId> leaving, Map<NodeId, Long> known) {
        SortedMap<NodeId, Long> storageIds = new TreeMap<>(known);
        storageIds.putAll(now.storageIds());
        storageIds.keySet().removeIf(node -> !voters.contains(node) && !now.isVoter(node));
        return new Configuration(
                now.members(), voters, now.voters(), leaving, storageIds, now.formatLevel(), now.decisions());
    }
}
