package io.balsa.role.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.DiskQuota;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.replica.DigestRounds.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three voters, and a learner that had caught up at index 10. */
final class DigestRoundsTest {
    private static final NodeId LEARNER = NodeId.of("learner");
    private static final List<NodeId> VOTERS =
            Stream.of("a", "b", "c").map(NodeId::of).toList();
    private static final Configuration MEMBERS =
            Configuration.of(VOTERS.stream().collect(Collectors.toMap(id -> id, NodeId::name)));

    private final Set<NodeId> silent = new HashSet<>();
    private final DigestRounds rounds = new DigestRounds(false, Set.of(Digests.MAIN));

    private void note(NodeId member, long index, long value, boolean exact) {
        note(member, new Digests(index, List.of(new Digests.Part(Digests.MAIN, value, exact)), Optional.of(List.of())));
    }

    private void note(NodeId member, Digests digests) {
        rounds.note(
                member,
                new Hello.Replica(
                        0,
                        digests,
                        false,
                        digests.index(),
                        0,
                        -1,
                        List.of(),
                        List.of(),
                        DiskQuota.NONE,
                        Optional.of(List.of()),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(List.of()),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private Verdict verdict(NodeId... unsound) {
        return rounds.judge(LEARNER, 10, MEMBERS, Set.of(unsound), silent);
    }

    /** Each digit is the state of one voter. That of the learner is 1. */
    @ParameterizedTest
    @CsvSource({"1, UNKNOWN", "11, EQUAL", "12, UNKNOWN", "122, DIFFERENT", "211, EQUAL", "23, DIFFERENT"})
    void aMajorityOfTheVotersDecides(String states, Verdict expected) {
        note(LEARNER, 11, 1, true);
        IntStream.range(0, states.length())
                .forEach(voter -> note(VOTERS.get(voter), 11, states.charAt(voter) - '0', true));

        assertThat(verdict()).isEqualTo(expected);
    }

    @Test
    void aComparisonFromBeforeTheCatchUpProvesNothing() {
        VOTERS.forEach(voter -> note(voter, 10, 1, true));
        note(LEARNER, 10, 1, true);

        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aSlowLearnerIsComparedWithEarlierDigestsUntilItRestarts() {
        VOTERS.forEach(voter -> note(voter, 11, 1, true));
        VOTERS.forEach(voter -> note(voter, 12, 2, true));
        note(LEARNER, 11, 1, true);
        assertThat(verdict()).isEqualTo(Verdict.EQUAL);

        note(LEARNER, 0, 0, true);
        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void votersWithoutAMajorityOfOneStateProveNothingAndSaySo() {
        note(LEARNER, 11, 1, true);
        note(VOTERS.get(0), 11, 1, true);
        note(VOTERS.get(1), 11, 1, true);
        assertThat(verdict(VOTERS.get(1)))
                .as("a suspended voter does not count")
                .isEqualTo(Verdict.UNKNOWN);

        silent.add(VOTERS.get(2));
        assertThat(verdict(VOTERS.get(1))).isEqualTo(Verdict.VOTERS_DIFFER);

        note(VOTERS.get(1), 11, 2, true);
        assertThat(verdict()).isEqualTo(Verdict.VOTERS_DIFFER);
    }

    @Test
    void aLearnerMustHaveTheExactDigestsOfTheVoters() {
        note(LEARNER, 11, 1, false);
        VOTERS.forEach(voter -> note(voter, 11, 2, false));
        assertThat(verdict()).as("hashes of snapshots do not count").isEqualTo(Verdict.EQUAL);

        VOTERS.forEach(voter -> note(voter, 11, 1, true));
        assertThat(verdict()).isEqualTo(Verdict.DIFFERENT);
    }

    @Test
    void aVoterWhoseDigestHasFailedProvesNothing() {
        note(LEARNER, 11, 1, true);
        VOTERS.forEach(voter ->
                note(voter, new Digests(11, List.of(), Optional.of(List.of(new Digests.LeftOut(Digests.MAIN, true))))));

        assertThat(verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
