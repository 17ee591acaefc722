package io.balsa.cli.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.pod.StopRule.When;
import io.balsa.client.ScriptedMembers;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.ClusterView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The leader is a, and has committed index 100. */
final class StopRuleTest {
    private final Set<String> down = new HashSet<>();
    private final Set<String> behind = new HashSet<>();
    private final Map<String, Alarm> alarms = new HashMap<>();
    private final Set<String> learners = new HashSet<>();
    private final Set<String> outgoing = new HashSet<>();
    private final Map<String, Long> stopping = new HashMap<>(Map.of("c", 5L));
    private List<String> members = List.of("a", "b", "c");
    private Set<String> apart = Set.of();

    /** The sender and the receiver of each direction that is cut. */
    private Set<String> cutWays = Set.of();

    private boolean leaderAnswers = true;

    @Test
    void oneOfThreeMayStopWhileTheOthersAreWell() {
        assertThat(judge("c")).isEqualTo(new StopRule.Verdict(When.NOW, "a, b are a majority without it"));
    }

    @Test
    void itWaitsWhileAnotherIsDownAndSaysWhatToDo() {
        down.add("b");

        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
        assertThat(judge("c").reason()).contains("about to stop: b.", "member remove");
    }

    @Test
    void itWaitsWhileAnotherIsBehind() {
        behind.add("b");

        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
    }

    @Test
    void aLearnerDoesNotCountAndMayAlwaysStop() {
        learners.add("b");

        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
        assertThat(judge("b").when()).isEqualTo(When.NOW);
        assertThat(judge("removed")).isEqualTo(new StopRule.Verdict(When.NOW, "it is none of the voters a, c"));
    }

    @Test
    void theLeaderWaitsUntilTheOthersHearEachOther() {
        stopping.clear();
        stopping.put("a", 5L);
        assertThat(judge("a").when()).isEqualTo(When.NOW);

        apart = Set.of("b", "c");
        assertThat(judge("a").when()).isEqualTo(When.NOT_YET);
    }

    /** Three of the others hear two more each, but only a with b, and d with e, hear each other. */
    @Test
    void votersThatAreHeardButDoNotHearAreNoMajority() {
        members = List.of("a", "b", "c", "d", "e");
        assertThat(judge("c").when()).isEqualTo(When.NOW);

        cutWays = Set.of("ad", "ae", "db", "eb");
        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
    }

    @Test
    void ofThoseThatAskTogetherOnlyTheFirstMinorityMayStop() {
        members = List.of("a", "b", "c", "d", "e");
        stopping.putAll(Map.of("e", 6L, "d", 7L));

        assertThat(List.of("c", "e", "d"))
                .map(id -> judge(id).when())
                .containsExactly(When.SOON, When.SOON, When.NOT_YET);
    }

    @Test
    void noVoterStopsDuringAChangeOfTheVoters() {
        members = List.of("a", "b", "c", "d", "e");
        outgoing.add("e");

        assertThat(judge("c")).isEqualTo(new StopRule.Verdict(When.NOT_YET, "the voters are being changed"));
    }

    @Test
    void theWholeClusterCanBeStopped() {
        down.add("b");
        stopping.put("a", 6L);

        assertThat(judge("a").when()).isEqualTo(When.SOON);
        assertThat(judge("c").when()).isEqualTo(When.SOON);
    }

    @Test
    void withoutALeaderOrAnAnnouncementItDoesNotStopAtOnce() {
        stopping.clear();
        assertThat(judge("c").when()).isEqualTo(When.SOON);

        stopping.put("c", 5L);
        down.add("a");
        assertThat(judge("c")).isEqualTo(new StopRule.Verdict(When.SOON, "no leader has a majority"));
    }

    @Test
    void aMemberThatIsBehindDoesNotWaitForOneThatWaitsForIt() {
        behind.add("b");
        stopping.put("b", 6L);

        assertThat(judge("b")).isEqualTo(new StopRule.Verdict(When.SOON, "a, c are a majority without it"));
        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);

        down.add("c");
        assertThat(judge("b").when()).as("c has stopped after all").isEqualTo(When.NOT_YET);
    }

    @Test
    void aMemberThatIsCutOffDoesNotWaitForOneThatWaitsForIt() {
        apart = Set.of("b", "c");
        stopping.clear();
        stopping.putAll(Map.of("a", 5L, "b", 6L));

        assertThat(List.of("a", "b")).map(id -> judge(id).when()).containsExactly(When.NOT_YET, When.SOON);
    }

    @Test
    void noMemberStopsAtOnceOnTheStrengthOfOneThatMayHaveBeenLetGo() {
        stopping.put("b", 6L);

        assertThat(List.of("c", "b")).map(id -> judge(id).when()).containsExactly(When.SOON, When.NOT_YET);
    }

    /** All orders in which up to three of five voters ask, with each set of them behind, and one pair apart or none. */
    @Test
    void thoseThatAreLetGoLeaveAMajorityThatHasCaughtUp() {
        members = List.of("a", "b", "c", "d", "e");
        for (int choice = 0; choice < 2 * 16 * 125; choice++) {
            int late = choice / 2;
            apart = choice % 2 == 0 ? Set.of() : Set.of("b", "c");
            behind.clear();
            IntStream.range(0, 4).filter(n -> (late >> n) % 2 == 1).forEach(n -> behind.add(members.get(n + 1)));
            stopping.clear();
            IntStream.of(1, 5, 25).forEach(n -> stopping.put(members.get(late / 16 / n % 5), (long) n));

            Set<String> going = stopping.keySet().stream()
                    .filter(id -> judge(id).when() != When.NOT_YET)
                    .collect(Collectors.toSet());
            assertThat(members.stream().filter(id -> !going.contains(id) && !behind.contains(id)))
                    .as("%s ask, %s are behind, %s are apart", stopping, behind, apart)
                    .hasSizeGreaterThanOrEqualTo(going.isEmpty() ? 0 : 3);
        }
    }

    @Test
    void withoutAnnouncementsEachVoterHasAnotherTurn() {
        stopping.clear();

        assertThat(members).map(id -> judge(id).turn()).containsExactly(0, 1, 2);
    }

    @Test
    void itWaitsWhileALeaderWithAMajorityDoesNotAnswer() {
        leaderAnswers = false;

        assertThat(judge("c")).isEqualTo(new StopRule.Verdict(When.NOT_YET, "the leader a does not answer"));
    }

    @Test
    void theOnlyVoterHasNothingToWaitFor() {
        members = List.of("a");

        assertThat(judge("a").when()).isEqualTo(When.NOW);
    }

    /** It votes, but cannot lead, so the other one would be the last that can. */
    @Test
    void itWaitsWhileAnotherIsSuspendedWhichItselfMayStop() {
        alarms.put("b", ScriptedMembers.SUSPENDED);
        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
        assertThat(judge("c").reason()).contains("client.sh refill b");

        stopping.clear();
        stopping.put("b", 5L);
        assertThat(judge("b").when()).isEqualTo(When.NOW);
    }

    @Test
    void itWaitsWhileAnotherHasLostItsFolder() {
        alarms.put("b", new Alarm(Alarm.FOLDER_LOST, true, "what", "how"));

        assertThat(judge("c").when()).isEqualTo(When.NOT_YET);
    }

    @Test
    void whileAllThatRunAreToldToStopTheyWaitIfTheirStatefulSetStays() {
        down.add("b");
        stopping.put("a", 6L);

        assertThat(rule(0).judge("c").when()).isEqualTo(When.SOON);
        assertThat(rule(3).judge("c").when()).isEqualTo(When.NOT_YET);
    }

    @Test
    void oneOfTwoVotersSaysWhatToDo() {
        members = List.of("a", "c");

        assertThat(judge("c").reason()).contains("Add a third node");
    }

    @Test
    void theOnlyVoterGivesNewPodsTimeToJoin() {
        members = List.of("a");

        assertThat(rule(1).judge("a").when()).isEqualTo(When.NOW);
        assertThat(rule(3).judge("a").when()).isEqualTo(When.SOON);
    }

    /** Here the members are the leader a, which is no pod, and pods of the StatefulSet p. */
    @Nested
    final class WithFewerReplicas {
        WithFewerReplicas() {
            members = List.of("a", "p-0", "p-1", "p-2", "p-10");
        }

        @Test
        void noPodStopsBeforeAllThatAreLeftOutAreRemovedAlsoThoseThatAreDown() {
            down.add("p-10");

            assertThat(shrinking().removable(Set.of())).containsExactly("p-10", "p-2");
            assertThat(List.of(when("p-1"), when("p-2"))).containsOnly(Optional.of(When.NOT_YET));
        }

        @Test
        void afterTheRemovalTheUsualRuleHoldsForThePodsThatStay() {
            members = List.of("a", "p-0", "p-1");

            assertThat(shrinking().removable(Set.of())).isEmpty();
            assertThat(when("p-1")).isEmpty();
            assertThat(when("p-2")).contains(When.SOON);
        }

        @Test
        void noMemberIsRemovedWhileThoseThatStayHaveNoMajority() {
            down.add("p-0");
            behind.add("p-1");

            assertThat(shrinking().removable(Set.of())).isEmpty();
            assertThat(shrinking().judge("p-2").orElseThrow().reason()).contains("p-0, p-1", "raise replicas");
            assertThat(when("p-0")).as("a restart may repair it").isEmpty();
        }

        @Test
        void withoutALeaderAPodThatIsLeftOutWaitsBecauseItWouldNotComeBack() {
            down.add("a");

            assertThat(shrinking().removable(Set.of())).isEmpty();
            assertThat(when("p-2")).contains(When.NOT_YET);
            assertThat(when("p-1")).isEmpty();
        }

        @Test
        void aLearnerThatJoinsAgainIsRemovedOnlyWhenItHasItsVote() {
            members = List.of("a", "p-2");
            learners.add("p-2");

            assertThat(shrinking().removable(Set.of())).containsExactly("p-2");
            assertThat(shrinking().removable(Set.of("p-2"))).isEmpty();
            assertThat(when("p-2")).contains(When.NOT_YET);
            learners.clear();
            assertThat(shrinking().removable(Set.of("p-2"))).containsExactly("p-2");
        }

        private Optional<When> when(String id) {
            return shrinking().judge(id).map(StopRule.Verdict::when);
        }

        private ShrinkRule shrinking() {
            return new ShrinkRule(rule(2), new StatefulSet("p", 2, Optional.empty()));
        }
    }

    @Test
    void aShardHoldsUpTheMemberThatItNeedsAndNotTheOneThatItMisses() {
        stopping.put("b", 6L);
        StopRule main = rule(0);
        down.add("b");
        Map<String, Optional<ClusterView>> shards = Map.of("accounts-1", Optional.of(rule(0).view()));

        StopRule.Verdict first = new ShardStopRule().judge("c", main, member -> shards);

        assertThat(first.when()).isEqualTo(When.NOT_YET);
        assertThat(first.reason()).startsWith("in accounts-1 the majority needs it");
        assertThat(new ShardStopRule().judge("b", main, member -> shards).when())
                .isEqualTo(When.SOON);
    }

    @Test
    void theNodesOfAShardTakeTurnsWhileTheMainGroupHasNoMajority() {
        stopping.clear();
        Map<String, Optional<ClusterView>> shards = Map.of("accounts-1", Optional.of(rule(0).view()));
        down.add("a");

        assertThat(List.of("b", "c"))
                .extracting(id ->
                        new ShardStopRule().judge(id, rule(0), member -> shards).turn())
                .doesNotHaveDuplicates();
    }

    @Test
    void theNodesOfOneShardStopInTurnAlthoughTheMainGroupCouldSpareAll() {
        stopping.putAll(Map.of("b", 6L, "a", 7L));
        Map<String, Optional<ClusterView>> shards = Map.of("accounts-1", Optional.of(rule(0).view()));
        members = List.of("a", "b", "c", "d", "e", "f", "g");

        assertThat(List.of("c", "b", "a"))
                .extracting(id ->
                        new ShardStopRule().judge(id, rule(0), member -> shards).when())
                .containsExactly(When.SOON, When.NOT_YET, When.NOT_YET);
    }

    private StopRule.Verdict judge(String id) {
        return rule(0).judge(id);
    }

    private StopRule rule(int replicas) {
        Map<String, Status> answers = members.stream()
                .filter(member -> !down.contains(member) && (leaderAnswers || !member.equals("a")))
                .collect(Collectors.toMap(Function.identity(), this::status));
        return new StopRule(ClusterView.of(Map.of(), answers), 100, stopping, replicas);
    }

    private Status status(String node) {
        EntryId last = new EntryId(100, 1);
        return new Status(
                1,
                "c",
                "main",
                node,
                node.equals("a") ? "Leader" : "Follower",
                1,
                Optional.empty(),
                Optional.of("a"),
                !down.contains("a"),
                last,
                last,
                100,
                100,
                1,
                0,
                "id",
                members.stream().map(member -> peer(node, member)).toList(),
                Optional.empty(),
                Optional.ofNullable(alarms.get(node)).map(ScriptedMembers::raising));
    }

    private Peer peer(String of, String id) {
        boolean quiet = down.contains(id)
                || cutWays.contains(id + of)
                || (!of.equals(id) && apart.containsAll(List.of(of, id)));
        long match = behind.contains(id) ? 99 : 100;
        return new Peer(
                id,
                id,
                !learners.contains(id),
                outgoing.contains(id),
                0,
                match,
                0,
                0,
                quiet ? Peer.QUIET : cutWays.contains(of + id) ? "deaf" : "connected");
    }
}
