package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunReduction;
import io.balsa.sim.plan.RunReduction.Disturbance;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds that once failed. */
@Tag("long")
final class KeptSeedsTest {
    /** These seeds failed in clusters that did not compare their replicas, and had no state on disk. */
    private static final Set<Disturbance> AS_FOUND = Set.of(Disturbance.COMPARISONS, Disturbance.STATE_ON_DISK);

    /**
     * A leader that was paused gets acknowledgements of entries that the follower has dropped since, for the next
     * leader.
     */
    @Test
    void aDeposedLeaderMayGetOldAcknowledgements() {
        RunReduction sevenSeconds = new RunReduction(Set.of(), Set.of(), Duration.ofSeconds(7));
        assertThat(Seeds.run(RunPlan.of(3039, FaultProfile.PLAIN, sevenSeconds)).hash())
                .isNotZero();
    }

    /** Pauses and partitions have stretched the election timeouts, and the leader is lost just when they end. */
    @Test
    void withoutALeaderTimeoutsShrinkQuickly() {
        assertThat(Seeds.run(RunPlan.of(26, FaultProfile.LEASES)).hash()).isNotZero();
    }

    /** A leader whose link was slow loses its disk. Its followers must stop allowing for that link. */
    @Test
    void aSlowLeaderThatReturnsWithoutItsDiskIsNotWaitedFor() {
        assertThat(Seeds.run(RunPlan.of(1453, FaultProfile.ALL)).hash()).isNotZero();
    }

    /** A leader whose links were clogged dies unnoticed. The delay that it has announced must not stay in force. */
    @Test
    void aSlowLeaderThatDiesIsNotWaitedFor() {
        assertThat(Seeds.run(RunPlan.of(506, FaultProfile.LOCKS)).hash()).isNotZero();
    }

    /** A follower receives a second snapshot before its slow applier has restored the first, which must stay. */
    @Test
    void aSnapshotStaysUntilTheApplierHasRestoredIt() {
        assertThat(Seeds.run(RunPlan.of(495, FaultProfile.LOCKS)).hash()).isNotZero();
    }

    /** A bit is to change on a full disk, whose log must first begin anew after a snapshot. */
    @Test
    void aBitMayChangeOnAFullDisk() {
        RunReduction fourSeconds = new RunReduction(Set.of(), Set.of(Disturbance.STATE_ON_DISK), Duration.ofSeconds(4));
        assertThat(Seeds.run(RunPlan.of(651, FaultProfile.ALL, fourSeconds)).hash())
                .isNotZero();
    }

    /** A leader refuses the first copy of a request and takes the second, and refuses everything after that. */
    @Test
    void aRequestThatTheNetworkRepeatsMayBeRefusedAndTaken() {
        RunReduction sevenSeconds = new RunReduction(Set.of(), Set.of(), Duration.ofSeconds(7));
        assertThat(Seeds.run(RunPlan.of(21388, FaultProfile.PLAIN, sevenSeconds))
                        .hash())
                .isNotZero();
    }

    /**
     * The log was to begin anew after a snapshot, and at the next start there is no room for that: the server must
     * wait.
     */
    @Test
    void aServerThatFindsNoRoomAtItsStartWaits() {
        RunReduction someSeconds = new RunReduction(Set.of(), Set.of(), Duration.ofMillis(3500));
        assertThat(Seeds.run(RunPlan.of(8640, FaultProfile.PLAIN, someSeconds)).hash())
                .isNotZero();
    }

    /**
     * A leader that was paused for long hands over to a server that has dropped, in a newer term, entries that it held
     * before.
     */
    @Test
    void aDeposedLeaderMayHandOverInVain() {
        RunReduction someSeconds = new RunReduction(Set.of(), Set.of(), Duration.ofMillis(3500));
        assertThat(Seeds.run(RunPlan.of(8590, FaultProfile.PLAIN, someSeconds)).hash())
                .isNotZero();
    }

    /**
     * A leader hands over to a server with a higher priority at the very moment at which the test looks for a leader.
     */
    @Test
    void aTransferMayBeUnderWayAtTheEnd() {
        assertThat(Seeds.run(ofSomeSeconds(1408)).hash()).isNotZero();
    }

    /**
     * Entries arrive before a leader's snapshot that includes them, and the snapshot counts before the log is synced
     * that far.
     */
    @Test
    void aSnapshotMayReachFurtherThanTheDurableLog() {
        assertThat(Seeds.run(ofSomeSeconds(3108)).hash()).isNotZero();
    }

    /** One server of the majority that a leader hears answers nothing but chunks of a snapshot. */
    @Test
    void anAnswerToAChunkCountsAsHeard() {
        assertThat(Seeds.run(ofSomeSeconds(4440)).hash()).isNotZero();
    }

    /** A server wins an election, and has no room to save its history. It must not call itself a leader. */
    @Test
    void aServerMayEndAsItIsElected() {
        assertThat(Seeds.run(RunPlan.of(1030, FaultProfile.ALL)).hash()).isNotZero();
    }

    private static RunPlan ofSomeSeconds(long seed) {
        return RunPlan.of(seed, FaultProfile.ALL, new RunReduction(Set.of(), AS_FOUND, Duration.ofMillis(3500)));
    }

    /** A leader hands over while a joint configuration is committed and the new one is not in its log yet. */
    @Test
    void aLeaderMayEndInTheMiddleOfAChange() {
        RunReduction sixSeconds = new RunReduction(Set.of(), AS_FOUND, Duration.ofSeconds(6));
        assertThat(Seeds.run(RunPlan.of(200440, FaultProfile.MEMBERS, sixSeconds))
                        .hash())
                .isNotZero();
    }
}
