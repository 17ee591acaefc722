package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Local;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One server among three whose peers, or whose own process, are slow. The configured timeout is 500 to 600 ms. */
final class SlowPeersTest {
    private final ServerHarness server = new ServerHarness(3, N3);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aQuietPeerIsAskedForItsVoteAtOnce() {
        server.pass(3_000);
        timeUntil(PreCandidate.NAME);
        server.received(N3);

        server.tell(new PreVote.Response(voiceOf(N2), 1, true));

        assertThat(server.received(N3)).hasAtLeastOneElementOfType(RequestVote.Request.class);
    }

    @Test
    void fromTheThirdFailedElectionOnEachLastsLongerUpToEightTimes() {
        timeUntil(PreCandidate.NAME);

        IntStream.of(1, 1, 2, 4, 8, 8).forEach(factor -> {
            server.tell(new PreVote.Response(voiceOf(N2), server.term() + 1, true));
            assertThat(timeUntil(PreCandidate.NAME)).isBetween(factor * 500, factor * 600 + 100);
        });

        heartbeat();
        assertThat(timeUntil(PreCandidate.NAME)).as("after a leader was found").isLessThanOrEqualTo(700);
    }

    @Test
    void aFollowerWaitsLongerForALeaderThatSaysItIsSlow() {
        heartbeat();
        announce(1_000);

        assertThat(timeUntil(PreCandidate.NAME)).isBetween(3_000, 3_700);
    }

    /** The leader cannot take back what it has said. The other follower is quick, so the two need not wait for 9 s. */
    @Test
    void aVerySlowLeaderThatFallsSilentIsNotWaitedForLongerThanItsDelayExplains() {
        heartbeat();
        announce(3_000);
        server.silence(N2);

        assertThat(timeUntil(PreCandidate.NAME)).isBetween(3_600, 4_600);
    }

    /**
     * The other process may also be a mistake beside the real leader, so the leader's delay is still allowed for.
     * Silence alone would end the wait after 2.4 s.
     */
    @Test
    void aFollowerWaitsLessForASlowLeaderWhoseNameComesWithAnotherFolder() {
        heartbeat();
        announce(1_000);
        server.silence(N2);
        Sender emptied = new Sender("test", "main", N2, ServerHarness.N1, 4711, 0);
        server.tell(Hellos.from(emptied, "pekko://raft@127.0.0.1:7999/user/raft"));

        assertThat(timeUntil(PreCandidate.NAME)).isBetween(1_700, 2_000);
    }

    @Test
    void aFollowerRefusesPreVotesForAsLongAsItWaitsForASlowLeader() {
        heartbeat();
        announce(1_000);
        server.pass(2_900);

        server.tell(new PreVote.Request(voiceOf(N3), server.term() + 1, EntryId.NONE));

        assertThat(server.expect(N3, PreVote.Response.class).granted()).isFalse();
    }

    @Test
    void aLeaderAsksAgainAfterItsOwnPauseBeforeItStepsDown() {
        server.lead();

        server.pause(3_000);

        assertThat(timeUntil(Follower.NAME)).isBetween(300, 600);
    }

    /** Each tick sends a request, but together they count as one heartbeat that has had no answer. */
    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void ticksThatHaveQueuedUpInAPauseAreOneHeartbeat(int ticks) {
        server.lead();
        server.received(N2);
        server.pause(3_000);
        IntStream.range(0, ticks).forEach(i -> server.tell(Local.Tick.HEARTBEAT));
        assertThat(heartbeatsTo(N2)).isEqualTo(ticks);

        timeUntil(Follower.NAME);

        assertThat(heartbeatsTo(N2)).as("before it steps down").isEqualTo(2);
    }

    /** A round trip to n2 has taken 600 ms once. The delay that protects a leader would last for many seconds. */
    @Test
    void withoutALeaderTimeoutsShrinkQuickly() {
        greet(N2, new Hello.Stamp(0, 0, 300, Hello.Stamp.NO_ECHO, 0, 0));
        server.pause(600);
        greet(N2, new Hello.Stamp(0, 300, 300, 0, 0, 0));
        List<Integer> askedAt = new ArrayList<>();

        for (int now = 700; now <= 6_000; now += 100) {
            server.pass(100);
            greet(N2, new Hello.Stamp(0, now, 300, now, 0, 0));
            if (server.received(N2).stream().anyMatch(PreVote.Request.class::isInstance)) {
                askedAt.add(now);
            }
        }

        assertThat(askedAt.getFirst()).as("the running timer shrinks too").isLessThan(1_600);
        assertThat(askedAt).filteredOn(at -> at > 3_000).hasSizeGreaterThanOrEqualTo(5);
    }

    /** A round trip to n2 takes 600 ms. The greetings of n3 are punctual, but echo none of this server. */
    @Test
    void aPeerThatDoesNotHearThisServerMakesNoQuickMajority() {
        greet(N2, new Hello.Stamp(0, 0, 300, Hello.Stamp.NO_ECHO, 0, 0));
        server.pause(600);
        greet(N2, new Hello.Stamp(0, 300, 300, 0, 0, 0));
        greet(N3, new Hello.Stamp(0, 0, 300, Hello.Stamp.NO_ECHO, 0, 0));
        server.status();

        assertThat(600 + timeUntil(PreCandidate.NAME)).isGreaterThanOrEqualTo(3 * 600);
    }

    /** The configured interval allows 12 heartbeats in that time. */
    @ParameterizedTest
    @CsvSource({
        "true, 600, false, 3, 4",
        "true, 100, false, 12, 13",
        "false, 600, false, 12, 13",
        "true, 600, true, 12, 13"
    })
    void aLeaderThatIsShortOfCpuSendsFewerHeartbeatsWhileMessagesAreLateUnlessItRenewsALease(
            boolean isShortOfCpu, int delayMillis, boolean hasLeaseReads, int fewest, int most) {
        leadSlowly(isShortOfCpu, delayMillis);
        if (hasLeaseReads) {
            readUnderLease();
        }
        answeredRoundsIn(400);

        assertThat(answeredRoundsIn(1_200)).isBetween(fewest, most);
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    /** The lease keeps the configured interval. The first tick for heartbeats is the one that is stuck. */
    @ParameterizedTest
    @CsvSource({"true, 190, true", "true, 150, false", "false, 190, false"})
    void ticksQueueUpInABurstUnlessTheServerIsStarved(boolean isShortOfCpu, int delayMillis, boolean isStarved) {
        leadSlowly(isShortOfCpu, delayMillis);
        readUnderLease();
        answeredRoundsIn(300);

        server.passWhileSending(900);

        List<RaftMessage> sent = server.receivedWithHellos(N2);
        assertThat(sent)
                .filteredOn(AppendEntries.Request.class::isInstance)
                .hasSizeBetween(isStarved ? 1 : 9, isStarved ? 2 : 9);
        assertThat(sent).filteredOn(Hello.class::isInstance).hasSize(isStarved ? 1 : 3);
    }

    @Test
    void aRequestThatArrivesAfterItsLeaderHasSteppedDownDoesNotPostponeTheElection() {
        heartbeat();
        announce(1_000);
        server.tell(new PreVote.Request(voiceOf(N2), server.term() + 1, EntryId.NONE));

        heartbeat();

        assertThat(timeUntil(PreCandidate.NAME))
                .as("the promise still binds it")
                .isBetween(500, 700);
    }

    private void leadSlowly(boolean isShortOfCpu, int delayMillis) {
        server.lead();
        greet(N2, new Hello.Stamp(0, 0, 0, Hello.Stamp.NO_ECHO, 0, 0));
        server.pause(delayMillis);
        greet(N2, new Hello.Stamp(0, 0, 0, 0, 0, 0));
        IntStream.range(0, 25).forEach(i -> server.measures().timers().fired(0, isShortOfCpu ? 50_000_000 : 0));
    }

    private long heartbeatsTo(NodeId peer) {
        return server.received(peer).stream()
                .filter(AppendEntries.Request.class::isInstance)
                .count();
    }

    private void readUnderLease() {
        ActorRef<ClientReply> client =
                server.kit().<ClientReply>createTestProbe().getRef();
        server.tell(PlainRequests.query(
                new Target("test", "main"),
                1,
                new Client(client, client),
                Consistency.LEASE,
                ClientRequest.Query.ANY_AGE,
                new byte[][] {{1}}));
    }

    /** Lets time pass while n2 accepts all requests, and returns the number of their rounds. */
    private int answeredRoundsIn(int millis) {
        Set<Long> rounds = new HashSet<>();
        for (int passed = 0; passed < millis; passed += 100) {
            server.pass(100);
            server.received(N2).stream()
                    .filter(AppendEntries.Request.class::isInstance)
                    .map(AppendEntries.Request.class::cast)
                    .filter(request -> rounds.add(request.round()))
                    .forEach(this::accept);
        }
        return rounds.size();
    }

    private void accept(AppendEntries.Request request) {
        EntryId previous = request.previous();
        server.tell(new AppendEntries.Response(
                voiceOf(N2), request.term(), request.round(), true, previous, previous.index(), previous));
    }

    private void heartbeat() {
        long term = Math.max(1, server.term());
        server.tell(new AppendEntries.Request(voiceOf(N2), term, EntryId.NONE, new byte[0], 0, 1, Optional.empty()));
    }

    private void announce(long delayMillis) {
        greet(N2, new Hello.Stamp(0, 0, 300, Hello.Stamp.NO_ECHO, 0, delayMillis));
    }

    private void greet(NodeId peer, Hello.Stamp stamp) {
        String address = "pekko://raft@127.0.0.1:7999/user/raft";
        server.tell(new Hello(
                voiceOf(peer),
                0,
                false,
                address,
                1,
                0,
                Optional.of(Hellos.FORMATS),
                Optional.empty(),
                Optional.empty(),
                Optional.of(stamp),
                Optional.empty()));
    }

    /** Returns the milliseconds until the server has this role, in steps of 100. */
    private int timeUntil(String role) {
        int passed = 0;
        for (; passed < 60_000 && !server.role().equals(role); passed += 100) {
            server.pass(100);
        }
        return passed;
    }
}
