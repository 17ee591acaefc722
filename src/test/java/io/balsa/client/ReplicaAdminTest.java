package io.balsa.client;

import static io.balsa.client.ScriptedMembers.SUSPENDED;
import static io.balsa.client.ScriptedMembers.digested;
import static io.balsa.client.ScriptedMembers.heldAt;
import static io.balsa.client.ScriptedMembers.raising;
import static io.balsa.client.ScriptedMembers.refilling;
import static io.balsa.client.ScriptedMembers.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.balsa.client.Verification.Omission;
import io.balsa.protocol.reply.AdminReply.Begun.Refusal;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.Digests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Whom {@link ReplicaAdmin} asks, how long it waits, and what it concludes. */
final class ReplicaAdminTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration FOR_EVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final ScriptedMembers members = new ScriptedMembers().report(raising(), raising(), raising());
    private final ReplicaAdmin admin = new ReplicaAdmin(members, LIMIT, Timers.OF_PROCESS);

    @Test
    void digestsOfDifferentIndexesAreNeverCompared() throws Exception {
        members.accept(10)
                .report(raising(), raising(), raising())
                .report(digested(10, 7), digested(12, 8), digested(10, 7))
                .report(digested(12, 8), digested(12, 8), digested(12, 8));

        Verification result = verified(FOR_EVER);

        assertThat(result.isSound()).isTrue();
        assertThat(result.index()).isEqualTo(12).isEqualTo(result.agreedIndex());
        assertThat(result.digests()).containsOnlyKeys("n1", "n2", "n3");
        assertThat(members.asked()).containsExactly("a1 Verify");
    }

    @Test
    void aMemberThatThisComparisonSuspendsIsPartOfIt() throws Exception {
        members.accept(10).report(digested(10, 7), digested(10, 7), digested(10, 8, SUSPENDED));

        Verification result = verified(FOR_EVER);

        assertThat(result.differing()).containsExactly(Digests.MAIN);
        assertThat(result.suspended()).containsExactly("n3");
        assertThat(result.agreedIndex()).isEqualTo(5);
    }

    @Test
    void aSuspendedMemberIsNotAwaitedAndIsNotSound() throws Exception {
        members.accept(10).report(digested(10, 7), digested(10, 7), raising(SUSPENDED));

        Verification result = verified(FOR_EVER);

        assertThat(result.differing()).isEmpty();
        assertThat(result.omitted()).containsExactly(entry("n3", Omission.SUSPENDED));
        assertThat(result.isSound()).isFalse();
    }

    @Test
    void aHeldMemberIsNotAwaited() throws Exception {
        members.accept(10).report(digested(10, 7), digested(10, 7), heldAt(8));

        assertThat(verified(FOR_EVER).omitted()).containsExactly(entry("n3", Omission.HELD));
    }

    @Test
    void afterTheWaitTheLargestGroupIsCompared() throws Exception {
        members.accept(10).report(digested(10, 7), digested(10, 7), digested(12, 8));

        Verification result = verified(Duration.ZERO);

        assertThat(result.isSound()).isTrue();
        assertThat(result.omitted()).containsExactly(entry("n3", Omission.LATE));
    }

    @Test
    void oneReplicaOfThreeProvesNothing() {
        members.accept(10).report(digested(10, 7), raising());

        assertFails(admin.verify(Duration.ZERO), OutcomeUnknownException.class, "nothing was compared: n2, n3");
    }

    @Test
    void aDigestIsNotComparedWithTheHashOfASnapshot() throws Exception {
        Digests hash = new Digests(10, List.of(new Digests.Part(Digests.MAIN, 99, false)), Optional.of(List.of()));
        members.accept(10)
                .report(
                        digested(10, 7),
                        new Replica(
                                0,
                                0,
                                0,
                                0,
                                hash,
                                0,
                                0,
                                false,
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()));

        assertThat(verified(FOR_EVER).differing()).isEmpty();
    }

    @Test
    void aMachineThatWasLeftOutIsNotSound() throws Exception {
        members.accept(10)
                .report(digested(10, 7), ScriptedMembers.leavingOut(10, true), ScriptedMembers.leavingOut(10, true));

        Verification result = verified(FOR_EVER);

        assertThat(result.isSound()).isFalse();
        assertThat(result.leftOut()).containsExactly(entry(Digests.MAIN, List.of("n2", "n3")));
        assertThat(result.agreedIndex()).isEqualTo(5);
    }

    @Test
    void aMachineThatWasBusyIsComparedAgain() throws Exception {
        members.accept(10)
                .accept(11)
                .report(digested(10, 7), ScriptedMembers.leavingOut(10, false))
                .report(digested(11, 7), digested(11, 7));

        assertThat(verified(FOR_EVER).isSound()).isTrue();
        assertThat(members.asked()).containsExactly("a1 Verify", "a1 Verify");
    }

    @Test
    void aNewLeaderIsAskedAgain() throws Exception {
        members.accept(10)
                .accept(11)
                .reportIn(2, raising(), raising())
                .reportIn(2, raising(), raising())
                .reportIn(2, digested(11, 7), digested(11, 7));

        assertThat(verified(FOR_EVER).index()).isEqualTo(11);
        assertThat(members.asked()).hasSize(2);
    }

    @Test
    void aLeaderThatStillDigestsGetsTheWholeWait() {
        members.refuse(Refusal.NOT_READY, "").accept(5);

        assertThat(new ReplicaAdmin(members, Duration.ZERO, Timers.OF_PROCESS).verify(LIMIT))
                .succeedsWithin(LIMIT);
    }

    @Test
    void passingRefusalsAreRepeatedAndOthersAreNot() {
        members.refuse(Refusal.NOT_LEADER, "").refuse(Refusal.NOT_READY, "").refuse(Refusal.REFUSED, "n2 applied it");

        assertFails(admin.skip(8, FOR_EVER), RefusedException.class, "n2 applied it");
        assertThat(members.asked()).containsExactly("a1 Skip 8", "a1 Skip 8", "a1 Skip 8");
    }

    @Test
    void aNodeThatIsNeverReadyIsUnavailable() {
        members.refuse(Refusal.NOT_READY, "it has no leader");

        assertFails(
                new ReplicaAdmin(members, Duration.ZERO, Timers.OF_PROCESS).refill("n2", LIMIT),
                UnavailableException.class,
                "leader");
    }

    @Test
    void aRequestWithoutAnAnswerMayHaveArrived() {
        assertFails(admin.skip(8, FOR_EVER), OutcomeUnknownException.class, "a1 does not answer");
    }

    @Test
    void aStrangerGetsNoRequest() {
        ScriptedMembers members = new ScriptedMembers().report(List.of(status("n1", 1, 20, Optional.empty())));

        assertFails(
                new ReplicaAdmin(members, LIMIT, Timers.OF_PROCESS).refill("n9", LIMIT),
                RefusedException.class,
                "n9 is not a member");
        assertThat(members.asked()).isEmpty();
    }

    @Test
    void aRefillOutlastsASilenceOfItsMember() {
        members.accept(19).report(raising(), refilling()).report(raising()).report(raising(), raising());

        assertThat(admin.refill("n2", FOR_EVER)).succeedsWithin(LIMIT).isEqualTo(20L);
        assertThat(members.asked()).containsExactly("a2 Refill");
    }

    @Test
    void aRefillEndsOnlyWhenTheMachineHasReadTheSnapshot() {
        members.accept(19)
                .report(List.of(status("n2", 1, 19, Optional.of(raising()))))
                .report(raising(), raising());

        assertThat(admin.refill("n2", FOR_EVER)).succeedsWithin(LIMIT).isEqualTo(20L);
    }

    @Test
    void aRefillThatLeavesTheMemberSuspendedWasGivenUp() {
        members.accept(19).report(raising(), raising(SUSPENDED));

        assertFails(admin.refill("n2", FOR_EVER), OutcomeUnknownException.class, "n2 has given up");
    }

    @Test
    void aRefillWithoutANewerStateWasGivenUp() {
        members.accept(20);

        assertFails(admin.refill("n2", FOR_EVER), OutcomeUnknownException.class, "n2 has given up");
    }

    @Test
    void aRefillThatTakesTooLongGoesOn() {
        members.accept(19).report(raising(), refilling());

        assertFails(admin.refill("n2", Duration.ZERO), OutcomeUnknownException.class, "not been refilled in time");
    }

    @Test
    void aSkipEndsWhenNoMemberIsHeldAtThatIndex() {
        members.accept(11).report(raising(), heldAt(8)).report(heldAt(9), heldAt(9));

        assertThat(admin.skip(8, FOR_EVER)).succeedsWithin(LIMIT).isEqualTo(11L);
    }

    @Test
    void aSkipNamesTheMembersThatAreStillHeld() {
        members.accept(11).report(raising(), heldAt(8));

        assertFails(admin.skip(8, Duration.ZERO), OutcomeUnknownException.class, "command 8 still blocks n2");
    }

    @Test
    void aLeaderThatHasSteppedDownHasNotAcceptedASkip() {
        members.refuse(Refusal.NOT_LEADER, "");

        assertFails(
                new ReplicaAdmin(members, Duration.ZERO, Timers.OF_PROCESS).skip(8, LIMIT),
                UnavailableException.class,
                "stepped");
    }

    /** The held members are missing from a survey when they have stopped, or when the client is closed meanwhile. */
    @Test
    void aMemberThatHasNotReachedTheCommandDoesNotProveASkip() {
        members.accept(11).report(List.of(status("n3", 1, 7, Optional.of(raising()))));

        assertFails(admin.skip(8, Duration.ZERO), OutcomeUnknownException.class, "has passed command 8");
    }

    @Test
    void aVerificationThatOnlyTheNextLeaderRefusesHasBegun() {
        members.accept(10).refuse(Refusal.REFUSED, "its machine fails").reportIn(2, raising(), raising());

        assertFails(admin.verify(FOR_EVER), OutcomeUnknownException.class, "its machine fails");
    }

    private Verification verified(Duration wait) throws Exception {
        return admin.verify(wait).toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void assertFails(CompletionStage<?> stage, Class<? extends Exception> kind, String message) {
        assertThat(stage)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(kind)
                .withMessageContaining(message);
    }
}
