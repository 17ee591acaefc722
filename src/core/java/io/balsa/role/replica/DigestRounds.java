package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The digests that the members have made in the last comparisons. A greeting has only the newest ones, and members
 * finish at different times.
 */
final class DigestRounds {
    private static final int KEPT = 32;

    private final boolean trustSnapshots;
    private final Set<String> exact;
    private final NavigableMap<Long, Map<NodeId, Hello.Replica>> rounds = new TreeMap<>();

    /** Whether a learner has the state of the voters. */
    enum Verdict {
        EQUAL,
        DIFFERENT,
        /** The voters that are up have no majority of one sound state. */
        VOTERS_DIFFER,
        UNKNOWN
    }

    /**
     * @param trustSnapshots whether hashes of snapshots count like exact digests
     * @param exact the state machines that have an exact digest
     */
    DigestRounds(boolean trustSnapshots, Set<String> exact) {
        this.trustSnapshots = trustSnapshots;
        this.exact = exact;
    }

    /** A member without digests was restarted or refilled, so its earlier ones say nothing about its state. */
    void note(NodeId member, Hello.Replica greeting) {
        long index = greeting.digests().index();
        if (index == 0) {
            rounds.values().forEach(round -> round.remove(member));
        } else {
            rounds.computeIfAbsent(index, first -> new TreeMap<>()).put(member, greeting);
        }
        if (rounds.size() > KEPT) {
            rounds.pollFirstEntry();
        }
    }

    /**
     * Judges by the newest comparison after an index that is conclusive. A majority of the voters must agree with the
     * learner, because the leader's state may be the wrong one.
     *
     * @param unsound the members whose states are known to be wrong or old
     * @param silent the members that are not heard, or do not hear the leader
     */
    Verdict judge(NodeId learner, long after, Configuration members, Set<NodeId> unsound, Set<NodeId> silent) {
        return rounds.tailMap(after, false).descendingMap().values().stream()
                .filter(round -> round.containsKey(learner))
                .map(round -> members.voters().stream()
                        .filter(voter -> !unsound.contains(voter))
                        .collect(Collectors.toMap(
                                voter -> voter,
                                voter -> round.containsKey(voter)
                                        ? compare(round.get(learner), round.get(voter))
                                        : Verdict.UNKNOWN)))
                .map(ofSound -> decide(ofSound, members, silent))
                .filter(verdict -> verdict != Verdict.UNKNOWN)
                .findFirst()
                .orElse(Verdict.UNKNOWN);
    }

    private static Verdict decide(Map<NodeId, Verdict> ofSound, Configuration members, Set<NodeId> silent) {
        Predicate<Predicate<Verdict>> majority = test -> members.isQuorum(members.voters().stream()
                .filter(voter -> ofSound.containsKey(voter) && test.test(ofSound.get(voter)))
                .collect(Collectors.toSet()));
        if (majority.test(Verdict.EQUAL::equals)) {
            return Verdict.EQUAL;
        } else if (majority.test(Verdict.DIFFERENT::equals)) {
            return Verdict.DIFFERENT;
        }
        boolean allHaveAnswered = ofSound.keySet().stream()
                .allMatch(voter -> silent.contains(voter) || ofSound.get(voter) != Verdict.UNKNOWN);
        boolean anyIsWrong = ofSound.size() < members.voters().size() || ofSound.containsValue(Verdict.DIFFERENT);
        return allHaveAnswered && anyIsWrong ? Verdict.VOTERS_DIFFER : Verdict.UNKNOWN;
    }

    /** A learner that lacks a digest of the voter has shown nothing. */
    private Verdict compare(Hello.Replica learner, Hello.Replica voter) {
        if (Stream.of(learner, voter).flatMap(this::missingIn).findAny().isPresent()) {
            return Verdict.UNKNOWN;
        }
        List<Digests.Part> shown = learner.digests().parts();
        boolean differs = voter.digests().parts().stream()
                .filter(part -> part.exact() || trustSnapshots)
                .anyMatch(part -> (part.exact() && !part.name().equals(Digests.SESSIONS))
                        ? !shown.contains(part)
                        : shown.stream().anyMatch(part::contradicts));
        return differs ? Verdict.DIFFERENT : Verdict.EQUAL;
    }

    /** Returns the state machines whose digests count, and that a member has left out. */
    Stream<Digests.LeftOut> missingIn(Hello.Replica member) {
        return member.digests().leftOut().orElse(List.of()).stream()
                .filter(machine -> trustSnapshots || exact.contains(machine.name()));
    }
}
