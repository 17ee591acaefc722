package io.balsa.http.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ScriptedMembers;
import io.balsa.client.UnavailableException;
import io.balsa.measure.StallTimer;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.monitor.Health;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.trace.RaftEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is ready while it hears its leader, has caught up with it, and has room on its disk. */
@Tag("long")
final class HealthTest {
    private static final Peer SELF = peer("n1", true, 0, "self");

    private final AtomicLong now = new AtomicLong();
    private final Health health = new Health(Duration.ofSeconds(2), 10, now::get);

    @Test
    void aFollowerThatHearsItsLeaderIsReady() {
        assertThat(failing(status(Optional.of("n2"), true, 2000, 10))).isEmpty();
    }

    @Test
    void aLeaderThatIsNotHeardIsAReason() {
        assertThat(failing(status(Optional.of("n2"), true, 2001, 0))).containsExactly("leader");
        assertThat(failing(status(Optional.of("n2"), true, -1, 0))).containsExactly("leader");
        assertThat(failing(status(Optional.of("n3"), true, 0, 0))).containsExactly("leader");
        assertThat(failing(status(Optional.empty(), false, 0, 0))).containsExactly("leader");
    }

    @Test
    void aLeaderIsReadyWhileItHearsAMajority() {
        assertThat(failing(status(Optional.of("n1"), true, -1, 0))).isEmpty();
        assertThat(failing(status(Optional.of("n1"), false, 0, 0))).containsExactly("leader");
    }

    @Test
    void tooManyUnappliedEntriesAreAReason() {
        assertThat(failing(status(Optional.of("n2"), true, 0, 11))).containsExactly("applied");
    }

    @Test
    void aFollowerGetsReadyOnlyWithTheLeadersWholeLog() {
        assertThat(failing(follower(SELF), leaderAt(101, "replicating"))).containsExactly("applied");
    }

    @Test
    void aReadyFollowerMayTrailByTheLimit() {
        assertThat(failing(follower(SELF))).isEmpty();

        assertThat(failing(follower(SELF), leaderAt(110, "replicating"))).isEmpty();
        assertThat(failing(follower(SELF), leaderAt(111, "replicating"))).containsExactly("applied");
    }

    @Test
    void aFollowerThatNeedsASnapshotIsBehind() {
        assertThat(failing(follower(SELF))).isEmpty();

        assertThat(failing(follower(SELF), leaderAt(105, "installing"))).containsExactly("applied");
    }

    @Test
    void aFollowerGetsReadyOnlyWhenItHearsTheVotersThatTheLeaderHears() {
        Status cutOff = follower(SELF, peer("n3", true, -1, Peer.QUIET));

        assertThat(failing(cutOff)).containsExactly("applied");
        assertThat(failing(follower(SELF, peer("n3", true, 0, "connected")))).isEmpty();
        assertThat(failing(cutOff)).isEmpty();
    }

    @Test
    void followersThatNeverHearEachOtherGetReadyAfterAMinute() {
        Status cutOff = follower(SELF, peer("n3", true, -1, Peer.QUIET));
        assertThat(failing(cutOff)).containsExactly("applied");

        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(failing(cutOff)).isEmpty();

        assertThat(failing(status(Optional.empty(), false, 0, 0))).containsExactly("leader");
        assertThat(failing(cutOff)).as("at once after an outage").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"100, true", "200, false"})
    void aFollowerThatTrailsTheLeaderGetsReadyIfItIsWithinThreeSeconds(int looksOf20Millis, boolean ready) {
        AtomicLong looks = new AtomicLong();
        AtomicLong comparisons = new AtomicLong();
        Status own = follower(SELF);
        Health.Sources sources = new Health.Sources(
                Optional.empty(),
                () -> looks.incrementAndGet() < looksOf20Millis ? 100 : 105,
                address -> CompletableFuture.completedFuture(
                        comparisons.incrementAndGet() == 1 ? leaderAt(105, "replicating") : own));

        // A probe gets its answer before the comparison has ended. The second comparison finds no leader.
        List<Health.Check> checks = List.of();
        for (int probes = 0; probes < 100 && comparisons.get() < 2; probes++) {
            checks = health.readiness(own, sources).toCompletableFuture().join();
        }

        assertThat(comparisons).hasValue(2);
        assertThat(checks.stream().allMatch(Health.Check::ok)).isEqualTo(ready);
    }

    @Test
    void aLeaderThatDoesNotAnswerIsTheReasonOnlyOfANodeThatIsNotReady() {
        Health.Sources silent = sources(follower(SELF), silence());

        assertThat(health.readiness(follower(SELF), silent)
                        .toCompletableFuture()
                        .join())
                .contains(new Health.Check("applied", false, "the leader n2 does not answer a request for its status"));
        assertThat(failing(follower(SELF))).isEmpty();
        assertThat(health.readiness(follower(SELF), silent)
                        .toCompletableFuture()
                        .join())
                .allMatch(Health.Check::ok);
    }

    @Test
    void aNodeIsLeftBehindWhenItIsRemovedOrFarBehindWhatItsLeaderHasApplied() {
        assertThat(isLeftBehind(follower(), leaderAt(100, "replicating"))).isTrue();
        assertThat(isLeftBehind(follower(SELF), leaderAt(111, "replicating"))).isTrue();
        assertThat(isLeftBehind(follower(SELF), leaderAt(105, "installing"))).isTrue();
        assertThat(isLeftBehind(follower(SELF), leaderAt(110, "replicating"))).isFalse();
    }

    @Test
    void noOutageLeavesANodeBehind() {
        Status follower = follower(SELF);
        Status hanging = status("n2", Optional.of("n2"), true, 500, 400, List.of());
        Status withoutMajority = status("n2", Optional.of("n2"), false, 500, 0, List.of());
        Status hangingItself = status(Optional.of("n1"), true, 0, 50);

        assertThat(isLeftBehind(follower, hanging)).isFalse();
        assertThat(isLeftBehind(follower, withoutMajority)).isFalse();
        assertThat(isLeftBehind(hangingItself, hangingItself)).isFalse();
        assertThat(isLeftBehind(status(Optional.empty(), false, 0, 50), hanging))
                .isFalse();
        assertThat(health.isLeftBehind(follower, sources(follower, silence()))).isCompletedWithValue(false);
    }

    @Test
    void aNodeStaysReadyForAnElectionButNotForAnOutage() {
        Status electing = status(Optional.empty(), false, 0, 0);
        hearLeader(Optional.of("n2"));
        assertThat(failing(follower(SELF))).isEmpty();

        assertThat(failing(electing)).as("before the event").isEmpty();
        hearLeader(Optional.empty());
        now.addAndGet(Duration.ofMillis(1999).toNanos());
        assertThat(failing(electing)).isEmpty();
        now.addAndGet(Duration.ofMillis(1).toNanos());
        assertThat(failing(electing)).containsExactly("leader");
    }

    @Test
    void afterAnOutageThatNoProbeHasSeenANodeMustCatchUpAgain() {
        hearLeader(Optional.of("n2"));
        assertThat(failing(follower(SELF))).isEmpty();

        hearLeader(Optional.empty());
        now.addAndGet(Duration.ofSeconds(2).toNanos());
        hearLeader(Optional.of("n2"));

        assertThat(failing(follower(SELF), leaderAt(101, "replicating"))).containsExactly("applied");
    }

    @Test
    void aComparisonWithALeaderThatWasLostMeanwhileDoesNotCount() {
        CompletableFuture<Status> late = new CompletableFuture<>();
        CompletionStage<List<Health.Check>> probe = health.readiness(follower(SELF), sources(follower(SELF), late));

        assertThat(failing(status(Optional.empty(), false, 0, 0))).containsExactly("leader");
        late.complete(leaderAt(100, "replicating"));
        probe.toCompletableFuture().join();

        assertThat(failing(follower(SELF), leaderAt(101, "replicating"))).containsExactly("applied");
    }

    @Test
    void aRemovedNodeIsNotReadyButALearnerIs() {
        assertThat(failing(follower())).containsExactly("member");
        assertThat(failing(follower(peer("n1", false, 0, "self")))).isEmpty();
    }

    @Test
    void aFullDiskIsAReasonUntilThereIsRoom() {
        Status status = status(Optional.of("n2"), true, 0, 0);

        health.hear(new RaftEvent.StorageFull(NodeId.of("n1"), 7, true));
        assertThat(failing(status)).containsExactly("storage");
        assertThat(health.isFull()).isTrue();

        health.hear(new RaftEvent.StorageFull(NodeId.of("n1"), 7, false));
        assertThat(failing(status)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "quota-warning, false, true",
        "quota-exceeded, true, true",
        "sessions-full, true, true",
        "replicas-differ, true, true",
        "of-a-later-version, true, true",
        "replica-suspended, true, false",
        "store-full, true, false",
        "poison-command, true, false"
    })
    void everyCriticalAlarmIsUnhealthyButOnlyOneOfASingleNodeIsNotReady(String name, boolean critical, boolean ready) {
        Status status = ScriptedMembers.status("n1", new Alarm(name, critical, "what", "next"));

        assertThat(failing(status).isEmpty()).isEqualTo(ready);
        assertThat(Health.alarms(status).ok()).isEqualTo(!critical);
        assertThat(WriteCheck.of(ScriptedMembers.status("n2"), Map.of(), status.alarms())
                        .ok())
                .isEqualTo(!critical);
    }

    @Test
    void fullDisksOfOthersAreUnhealthyWhenTheyStopWrites() {
        assertThat(isWritable(Map.of("n1", false, "n2", false, "n3", true))).isTrue();
        assertThat(isWritable(Map.of("n2", false))).as("slow answers").isTrue();
        assertThat(isWritable(Map.of("n1", true, "n2", false, "n3", false)))
                .as("the leader's")
                .isFalse();
        assertThat(isWritable(Map.of("n1", false, "n2", true, "n3", true))).isFalse();
        assertThat(isWritable(Map.of("n1", false, "n3", true))).as("n2 is down").isFalse();
    }

    @Test
    void theRoomOfADeafVoterCommitsNothing() {
        List<Peer> peers = List.of(SELF, peer("n2", true, 0, "replicating"), peer("n3", true, 0, "deaf"));
        Status leader = status("n1", Optional.of("n1"), true, 100, 0, peers);

        assertThat(WriteCheck.of(leader, Map.of("n1", false, "n2", true, "n3", false), List.of())
                        .ok())
                .isFalse();
    }

    @Test
    void entriesThatWaitAreUnhealthyOnlyWhenNoneIsAppliedForLong() {
        AtomicLong clock = new AtomicLong();
        long minute = Duration.ofMinutes(1).toNanos();

        assertThat(LongStream.of(0, 0, 2, 1, 1, 0)
                        .mapToObj(lag -> status(Optional.of("n2"), true, 0, lag))
                        .map(status -> health.progress(status, new StallTimer(), clock.addAndGet(minute))
                                .ok()))
                .containsExactly(true, true, true, true, false, true);
    }

    @Test
    void aDiskThatHangsIsUnhealthyAtTheFirstQuestion() {
        Status applyingAll = status(Optional.of("n2"), true, 0, 0);
        StallTimer disk = new StallTimer();
        disk.update(100, 99, 0);
        disk.update(100, 99, Duration.ofSeconds(12).toNanos());

        assertThat(health.progress(applyingAll, disk, 0))
                .isEqualTo(new Health.Check("progress", false, "its disk has synced nothing for 12 s"));
    }

    private static boolean isWritable(Map<String, Boolean> full) {
        return WriteCheck.of(ScriptedMembers.status("n2"), full, List.of()).ok();
    }

    /** Returns the checks that fail while the leader has the same log, and the node applies it at once. */
    private List<String> failing(Status status) {
        return failing(status, leaderAt(status.last().index(), "replicating"));
    }

    private List<String> failing(Status status, Status leader) {
        Health.Sources sources = sources(status, CompletableFuture.completedFuture(leader));
        return health.readiness(status, sources).toCompletableFuture().join().stream()
                .filter(check -> !check.ok())
                .map(Health.Check::name)
                .toList();
    }

    private boolean isLeftBehind(Status status, Status leader) {
        return health.isLeftBehind(status, sources(status, CompletableFuture.completedFuture(leader)))
                .toCompletableFuture()
                .join();
    }

    private static Health.Sources sources(Status own, CompletionStage<Status> leader) {
        return new Health.Sources(Optional.empty(), own::commitIndex, address -> leader);
    }

    private static CompletionStage<Status> silence() {
        return CompletableFuture.failedFuture(new UnavailableException("no answer"));
    }

    private void hearLeader(Optional<String> leader) {
        health.hear(new RaftEvent.LeaderChanged(NodeId.of("n1"), 7, leader.map(NodeId::of)));
    }

    private static Peer peer(String node, boolean voter, long contact, String state) {
        return new Peer(node, "a", voter, false, 0, 0, contact, 0, state);
    }

    /** Returns the status of the leader n2, which hears n3 and has n1 in this state. */
    private static Status leaderAt(long index, String state) {
        List<Peer> peers = List.of(peer("n1", true, 0, state), peer("n3", true, 0, "replicating"));
        return status("n2", Optional.of("n2"), true, index, 0, peers);
    }

    /** Returns the status of n1, which hears its leader n2 and knows these members besides. */
    private static Status follower(Peer... more) {
        List<Peer> peers = Stream.concat(Stream.of(peer("n2", true, 0, "connected")), Stream.of(more))
                .toList();
        return status("n1", Optional.of("n2"), true, 100, 0, peers);
    }

    /** Returns the status of n1, which heard its peer n2 this long ago and has this many entries left to apply. */
    private static Status status(Optional<String> leader, boolean quorum, long contact, long lag) {
        return status("n1", leader, quorum, 100, lag, List.of(SELF, peer("n2", true, contact, "connected")));
    }

    private static Status status(
            String node, Optional<String> leader, boolean quorum, long index, long lag, List<Peer> peers) {
        EntryId last = new EntryId(index, 7);
        return new Status(
                1,
                "c",
                "main",
                node,
                leader.equals(Optional.of(node)) ? "Leader" : "Follower",
                7,
                Optional.empty(),
                leader,
                quorum,
                last,
                last,
                index,
                index - lag,
                1,
                0,
                "id",
                peers,
                Optional.empty(),
                Optional.empty());
    }
}
