package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.Rpc.ReadIndex;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Queried;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Rejected;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A leader with a lease of 409 ms, where the shortest election timeout is 500 ms. Time passes only when the test says
 * so.
 */
final class LeaseReadsTest {
    private static final Target TARGET = new Target("test", "main");

    private ServerHarness server = new ServerHarness(3);
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();
    private Optional<AppendEntries.Promise> promise = Optional.of(new AppendEntries.Promise(500, 10));

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void countsFromTheMomentTheRoundWasSentNotFromItsAnswer() {
        leadAndCommit();
        beginToUseLeases();
        server.pass(100);
        long round = lastRound();
        server.pass(300);
        answer(N2, round);

        query();
        assertThat(client.receiveMessage()).isInstanceOf(Queried.class);

        server.pass(200);
        query();
        client.expectNoMessage(Duration.ofMillis(50));
        answer(N2, lastRound());
        assertThat(client.receiveMessage()).isInstanceOf(Queried.class);
    }

    /** Each row gives a lease of 200 ms. */
    @ParameterizedTest
    @CsvSource({"245, 10", "245, 1", "500, 43"})
    void lastsAsLongAsThePromisesUnderTheLargerDrift(long millis, int driftPercent) {
        promise = Optional.of(new AppendEntries.Promise(millis, driftPercent));
        leadAndCommit();
        beginToUseLeases();

        server.pass(190);
        query();
        assertThat(client.receiveMessage()).isInstanceOf(Queried.class);

        server.pass(20);
        query();
        client.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    void withFollowersThatStateNoPromiseEachReadWaitsForARound() {
        promise = Optional.empty();
        leadAndCommit();
        beginToUseLeases();

        query();
        client.expectNoMessage(Duration.ofMillis(50));
        answer(N2, lastRound());
        assertThat(client.receiveMessage()).isInstanceOf(Queried.class);
    }

    @Test
    void anAnswerOfNoMajorityExtendsNothing() {
        server.close();
        server = new ServerHarness(5);
        leadAndCommit();
        beginToUseLeases();
        server.pass(450);
        answer(N2, lastRound());

        query();
        client.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    void isRefusedWhenClocksAreSoBadThatNoneCanBeHeld() {
        server.close();
        server = ServerHarness.with(Map.of("raft.read.clock-drift-percent", "70"));
        leadAndCommit();

        query();
        assertThat(((Rejected) client.receiveMessage()).reason()).isEqualTo(Reason.UNSUPPORTED);
    }

    @Test
    void aFollowersRequestWaitsForARoundBegunAfterIt() {
        leadAndCommit();
        server.pass(100);
        long before = lastRound();
        server.tell(new ReadIndex.Request(voiceOf(N3), server.term(), 42));
        answer(N2, before);
        assertThat(server.received(N3)).noneMatch(ReadIndex.Response.class::isInstance);

        answer(N2, before + 1);
        ReadIndex.Response told = server.expect(N3, ReadIndex.Response.class);
        assertThat(told.number()).isEqualTo(42);
        assertThat(told.granted()).isTrue();
        assertThat(told.readIndex()).isEqualTo(2);
    }

    @Test
    void aFollowersReadsAreRefusedWhenItsLeaderStepsDown() {
        leadAndCommit();
        server.tell(new ReadIndex.Request(voiceOf(N3), server.term(), 42));
        server.pass(ServerHarness.LONGEST_TIMEOUT + 100);

        assertThat(server.expect(N3, ReadIndex.Response.class).granted()).isFalse();
    }

    /** Followers answer heartbeats, but no second disk stores the first entry of the term. */
    @Test
    void aReadThatWaitsTooLongForTheFirstCommitIsRefused() {
        server.lead();
        query();
        for (int passed = 0; passed < 2 * ServerHarness.LONGEST_TIMEOUT + 200; passed += 100) {
            server.pass(100);
            long round = lastRound();
            server.tell(
                    new AppendEntries.Response(voiceOf(N2), server.term(), round, true, EntryId.NONE, 0, EntryId.NONE));
        }
        assertThat(((Rejected) client.receiveMessage()).reason()).isEqualTo(Reason.NOT_LEADER);
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    private void beginToUseLeases() {
        query();
        server.status();
        long round = lastRound();
        answer(N2, round);
        answer(N3, round);
        assertThat(client.receiveMessage()).isInstanceOf(Queried.class);
    }

    private void leadAndCommit() {
        server.lead();
        answer(N2, 0);
        answer(N3, 0);
        assertThat(server.status().commitIndex()).isEqualTo(2);
        server.received(N2);
        server.received(N3);
    }

    private void answer(NodeId follower, long round) {
        server.awaitDurable();
        EntryId last = server.status().last();
        server.tell(new AppendEntries.Response(
                voiceOf(follower), server.term(), round, true, last, last.index(), EntryId.NONE, promise));
        server.status();
    }

    private long lastRound() {
        return server.received(N2).stream()
                .filter(AppendEntries.Request.class::isInstance)
                .mapToLong(message -> ((AppendEntries.Request) message).round())
                .max()
                .orElseThrow();
    }

    private void query() {
        Client answers = new Client(client.getRef(), client.getRef());
        server.tell(PlainRequests.query(
                TARGET, 1, answers, Consistency.LEASE, ClientRequest.Query.ANY_AGE, new byte[][] {{1}}));
    }
}
