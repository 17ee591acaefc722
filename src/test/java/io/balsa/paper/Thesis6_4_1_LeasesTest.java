package io.balsa.paper;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static io.balsa.sim.cluster.SingleServer.heartbeat;
import static io.balsa.sim.cluster.SingleServer.preVote;
import static io.balsa.sim.cluster.SingleServer.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.EntryId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Queried;
import io.balsa.protocol.reply.ClientReply.Rejected;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.SingleServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Thesis §6.4.1: using clocks to reduce messaging for read-only queries. The shortest election timeout is 300 ms here,
 * clocks may gain or lose 10 %, so a lease lasts for 245 ms.
 */
final class Thesis6_4_1_LeasesTest {

    /** "Once the leader's heartbeats were acknowledged by a majority", it answers "without any communication". */
    @Test
    void aLeaseReadNeedsNoRound() {
        Cluster cluster = withLease();
        cluster.awaitAnswer(cluster.submitTo(S1, "a"));
        cluster.silence(S1, S2).silence(S1, S3);

        long lease = cluster.query(S1, Consistency.LEASE);
        long linearizable = cluster.query(S1, Consistency.LINEARIZABLE);
        cluster.runFor(Duration.ofMillis(100));

        assertThat(words(cluster.answer(lease).orElseThrow())).isEqualTo("a");
        assertThat(cluster.answer(linearizable)).isEmpty();
    }

    /** "The lease would extend to start + election timeout / clock drift bound", and no further. */
    @Test
    void aLeaseRunsOut() {
        Cluster cluster = withLease();
        cluster.silence(S1, S2).silence(S1, S3);

        cluster.runFor(Duration.ofMillis(180));
        assertThat(words(cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE))))
                .isEmpty();

        cluster.runFor(Duration.ofMillis(80));
        long late = cluster.query(S1, Consistency.LEASE);
        cluster.runFor(Duration.ofMillis(50));
        assertThat(cluster.answer(late)).as("it waits for a round").isEmpty();
        assertThat(cluster.awaitAnswer(late)).isInstanceOf(Rejected.class);
    }

    /**
     * No other leader is elected while a leader holds a lease: the voters that answered it vote for no one else before
     * the lease ends.
     */
    @Test
    void noOtherLeaderIsElectedWhileTheLeaseHolds() {
        Cluster cluster = withLease().partition(S1);
        Duration cutAt = cluster.now();
        cluster.until(
                () -> cluster.roleOf(S2).equals("Leader") || cluster.roleOf(S3).equals("Leader"), "another leads");

        assertThat(cluster.now().minus(cutAt)).isGreaterThan(Duration.ofMillis(245));
    }

    /** Other answers stay as small as they are without leases. */
    @Test
    void aVoterStatesItsPromiseOnceInEachRoundThatAsksForIt() {
        SingleServer server = SingleServer.among(S2, S3).mayVote();
        AppendEntries.Request withoutLease =
                new AppendEntries.Request(SingleServer.from(S2), 3, EntryId.NONE, new byte[0], 0, 2, Optional.of(true));

        assertThat(server.answers(heartbeat(S2, 3)).promise()).contains(new AppendEntries.Promise(300, 10));
        assertThat(server.answers(heartbeat(S2, 3)).promise()).isEmpty();
        assertThat(server.answers(withoutLease).promise()).isEmpty();
    }

    /** A voter's promise still holds when it hears of a newer term. */
    @Test
    void aPromiseOutlastsTheTerm() {
        SingleServer server = SingleServer.among(S2, S3).mayVote().hears(heartbeat(S2, 3));
        server.hears(new PreVote.Response(SingleServer.from(S3), 4, false))
                .expect()
                .term(4);

        assertThat(server.grants(requestVote(S3, 4, EntryId.NONE))).isFalse();
        assertThat(server.grants(preVote(S3, 5, EntryId.NONE))).isFalse();

        server.runFor(Duration.ofMillis(300));
        assertThat(server.grants(requestVote(S3, 4, EntryId.NONE))).isTrue();
    }

    /**
     * After a restart the promise of the former process holds for the time that remains, counted from when that process
     * lost the lock on the data folder.
     */
    @Test
    void aPromiseOutlastsARestartByNoMoreThanItHasLeft() {
        SingleServer server = SingleServer.among(S2, S3).mayVote().hears(heartbeat(S2, 3));

        server.restartSlowly(Duration.ofMillis(200));
        assertThat(server.grants(requestVote(S3, 4, EntryId.NONE))).isFalse();
        server.runFor(Duration.ofMillis(100));
        assertThat(server.grants(requestVote(S3, 4, EntryId.NONE))).isTrue();

        server.restartSlowly(Duration.ofMillis(300));
        assertThat(server.grants(requestVote(S3, 5, EntryId.NONE))).isTrue();
    }

    /** "[…] the leader needs to expire its lease" when it hands over: it frees the voters of their promise itself. */
    @Test
    void aTransferFreesTheVoters() {
        SingleServer server = SingleServer.among(S2, S3).mayVote().hears(heartbeat(S2, 3));
        server.hears(new PreVote.Response(SingleServer.from(S3), 4, false));

        assertThat(server.grants(new RequestVote.Request(SingleServer.from(S3), 4, EntryId.NONE, true)))
                .isTrue();
    }

    /** Even when the transfer fails, because the other server may still take over at any time. */
    @Test
    void aLeaderThatHasAskedAnotherToTakeOverHasNoLease() {
        Cluster cluster = withLease();
        List<TimeoutNow> requests = new ArrayList<>();
        cluster.onEach(TimeoutNow.class, request -> {
            requests.add(request);
            cluster.partition(S1);
        });
        cluster.members().transfer(S2);
        cluster.runFor(Duration.ofMillis(20));

        long read = cluster.query(S1, Consistency.LEASE);
        cluster.runFor(Duration.ofMillis(50));
        assertThat(requests).hasSize(1);
        assertThat(cluster.answer(read)).isEmpty();
    }

    /** A leader does not know what is committed before an entry of its own term is (§8). */
    @Test
    void noLeaseBeforeTheNoOpOfTheTermIsCommitted() {
        Cluster cluster = withLease();
        cluster.awaitAnswer(cluster.submitTo(S1, "a"));
        cluster.crash(S1).elect(S2);
        cluster.query(S2, Consistency.LEASE);
        cluster.runFor(Duration.ofMillis(60));
        long read = cluster.query(S2, Consistency.LEASE);

        cluster.runFor(Duration.ofMillis(150));
        assertThat(cluster.answer(read)).isEmpty();

        cluster.settle();
        assertThat(words(cluster.awaitAnswer(read))).isEqualTo("a");
    }

    /** After a pause the process reads the clock again before it answers. */
    @Test
    void aPausedLeaderHasNoLease() {
        Cluster cluster = withLease();
        cluster.pause(S1, Duration.ofSeconds(2));
        long read = cluster.query(S1, Consistency.LEASE);
        cluster.runFor(Duration.ofSeconds(1));
        cluster.awaitAnswer(cluster.submitTo(cluster.awaitLeader(), "new"));
        cluster.runFor(Duration.ofSeconds(2));

        assertThat(cluster.answer(read).filter(Queried.class::isInstance)).isEmpty();
    }

    private static String words(ClientReply answer) {
        return new String(((Queried) answer).answers()[0], StandardCharsets.UTF_8);
    }

    /** The first lease read makes the leader ask for promises. */
    private static Cluster withLease() {
        Cluster cluster = Cluster.of(S1, S2, S3).elect(S1).settle();
        cluster.awaitAnswer(cluster.query(S1, Consistency.LEASE));
        return cluster;
    }
}
