package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.Cluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The end of the leader's connection starts an election. The shortest election timeout is 300 ms here. */
final class ClosedConnectionTest {

    private static final Duration AT_ONCE = Duration.ofMillis(15);

    private final Cluster cluster = Cluster.of(S1, S2, S3).elect(S1).settle().runFor(Duration.ofSeconds(1));
    private final long term = cluster.term(S1);

    @Test
    void aKilledLeaderIsReplacedAtOnceByOneElection() {
        cluster.crash(S1).runFor(AT_ONCE).reset(S1, S2, S3).runFor(AT_ONCE);

        assertThat(cluster.roleOf(S2)).isEqualTo("Leader");
        assertThat(cluster.term(S2)).isEqualTo(term + 1);
    }

    @Test
    void theCandidateAsksAgainIfAVoterNoticesLater() {
        cluster.crash(S1)
                .runFor(AT_ONCE)
                .reset(S1, S2)
                .runFor(AT_ONCE)
                .reset(S1, S3)
                .runFor(Duration.ofMillis(40));

        assertThat(cluster.roleOf(S2)).isEqualTo("Leader");
    }

    @Test
    void aVoterWithALongerLogTakesTheTurn() {
        cluster.silence(S1, S2).awaitAnswer(cluster.submitTo(S1, "a"));

        cluster.crash(S1).runFor(AT_ONCE).reset(S1, S2, S3).runFor(AT_ONCE.multipliedBy(2));

        assertThat(cluster.roleOf(S3)).isEqualTo("Leader");
    }

    @Test
    void oneBrokenLinkDeposesNoLeader() {
        cluster.silence(S1, S2).reset(S1, S2).reset(S2, S1, S3).runFor(Duration.ofSeconds(3));

        assertThat(cluster.ids()).allMatch(id -> cluster.term(id) == term);
        assertThat(cluster.roleOf(S1)).isEqualTo("Leader");
    }

    @Test
    void afterALeaseReadTheElectionWaitsForThePromises() {
        cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE));

        cluster.partition(S1).reset(S1, S2, S3).runFor(Duration.ofMillis(280));
        assertThat(cluster.term(S2)).isEqualTo(term);

        assertThat(cluster.runFor(Duration.ofMillis(60)).roleOf(S2)).isEqualTo("Leader");
    }

    @Test
    void aCandidateKeepsItsOwnPromise() {
        cluster.silence(S1, S3).awaitAnswer(cluster.query(S1, Consistency.LEASE));

        cluster.partition(S1).reset(S1, S2, S3).runFor(Duration.ofMillis(200));

        assertThat(cluster.term(S2)).isEqualTo(term);
    }

    @Test
    void aMinuteAfterTheLastLeaseReadNoVoterPromises() {
        cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE));

        cluster.runFor(Duration.ofSeconds(61)).partition(S1).reset(S1, S2, S3).runFor(AT_ONCE);

        assertThat(cluster.roleOf(S2)).isEqualTo("Leader");
        assertThat(cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE))).isInstanceOf(ClientReply.Rejected.class);
    }
}
