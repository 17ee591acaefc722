package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower, n3, whose disk is set back to an older state after it has acknowledged entries to the leader, n1. */
final class FollowerDiskRollbackTest {
    private static final Target TARGET = new Target("test", "main");

    private final ServerHarness server = new ServerHarness(3);
    private TestProbe<ClientReply> client;
    private long term;
    private long newestRound;

    @BeforeEach
    void acknowledgeThreeEntries() {
        client = server.kit().createTestProbe();
        server.lead();
        term = server.term();
        accept(N2, 2);
        accept(N3, 2);
        submit();
        accept(N2, 3);
        accept(N3, 3);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void isReportedWithWhatToDo() {
        loseAllButTheFirstEntry();
        assertThat(refused()).singleElement().satisfies(refused -> {
            assertThat(refused.node()).isEqualTo("n3");
            assertThat(refused.reason()).contains("set back").endsWith("client.sh member replace n3");
        });
    }

    @Test
    void acknowledgesNothingThatCounts() {
        loseAllButTheFirstEntry();
        accept(N2, 4);
        assertThat(server.status().commitIndex())
                .as("all members know of it now")
                .isEqualTo(4);

        submit();
        accept(N3, 5);
        assertThat(server.status().commitIndex()).isEqualTo(4);
        accept(N2, 5);
        assertThat(server.status().commitIndex()).isEqualTo(5);
    }

    @Test
    void isSentWhatItHasLost() {
        loseAllButTheFirstEntry();
        AppendEntries.Request question = lastTold(N3);
        assertThat(question.previous()).isEqualTo(new EntryId(1, term));
        answer(N3, true, question.previous(), 1, question.round(), EntryId.NONE);
        assertThat(lastTold(N3).entries().first().index()).isEqualTo(2);
    }

    @Test
    void aVoterThatLacksAcknowledgedEntriesLosesItsVote() {
        loseAllButTheFirstEntry();
        accept(N2, 4);
        server.pass(ServerHarness.LONGEST_TIMEOUT + 100);
        server.bringTo(Candidate.NAME);
        long campaign = server.term();
        server.tell(new RequestVote.Response(voiceOf(N3), campaign, true));
        assertThat(server.role()).isEqualTo(Candidate.NAME);
        server.tell(new RequestVote.Response(voiceOf(N2), campaign, true));
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    /** Without it no majority could commit anything, not even its replacement. */
    @Test
    void keepsItsVoteWhereNoMajorityIsLeftWithoutIt() {
        server.silence(N2);
        for (int i = 0; i < 10; i++) {
            server.pass(100);
            accept(N3, 3);
        }
        loseAllButTheFirstEntry();
        assertThat(refused()).hasSize(1);
        assertThat(server.status().last().index()).isEqualTo(3);
    }

    @Test
    void isNotSeenInARefusalThatIsOlderThanTheAcknowledgement() {
        long before = round();
        refuse(N3, new EntryId(3, term), new EntryId(1, term), before);
        refuse(N3, new EntryId(2, term), EntryId.NONE, 0);
        accept(N2, 3);
        assertThat(refused()).isEmpty();
        assertThat(matchIndex(N3)).isEqualTo(3);
    }

    /** The follower has everything that it acknowledged, and lacks only later entries. */
    @Test
    void isNotSeenInARefusalOfWhatTheFollowerNeverHad() {
        submit();
        server.pass(100);
        refuse(N3, new EntryId(4, term), new EntryId(3, term), round());
        assertThat(refused()).isEmpty();
        assertThat(matchIndex(N3)).isEqualTo(3);
    }

    private void loseAllButTheFirstEntry() {
        server.pass(100);
        refuse(N3, new EntryId(3, term), new EntryId(1, term), round());
    }

    private void submit() {
        server.tell(new ClientRequest.Submit(
                TARGET,
                1,
                new Client(client.getRef(), client.getRef()),
                0,
                0,
                0,
                new byte[][] {{1}},
                Optional.empty(),
                Optional.empty()));
        server.awaitDurable();
    }

    private void accept(NodeId follower, long match) {
        server.awaitDurable();
        answer(follower, true, new EntryId(match, term), match, round(), EntryId.NONE);
    }

    private void refuse(NodeId follower, EntryId previous, EntryId hint, long round) {
        answer(follower, false, previous, 0, round, hint);
    }

    private void answer(NodeId from, boolean success, EntryId previous, long match, long round, EntryId hint) {
        server.tell(new AppendEntries.Response(voiceOf(from), term, round, success, previous, match, hint));
        server.status();
    }

    /** The newest round that the leader has begun. */
    private long round() {
        for (RaftMessage message : server.received(N3)) {
            if (message instanceof AppendEntries.Request request) {
                newestRound = Math.max(newestRound, request.round());
            }
        }
        return newestRound;
    }

    private AppendEntries.Request lastTold(NodeId follower) {
        List<RaftMessage> told = server.received(follower);
        return (AppendEntries.Request) told.get(told.size() - 1);
    }

    private long matchIndex(NodeId follower) {
        return server.status().peers().stream()
                .filter(peer -> peer.node().equals(follower.name()))
                .findFirst()
                .orElseThrow()
                .matchIndex();
    }

    private List<AdminReply.Refused> refused() {
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.GetCondition(TARGET, 1, operator.getRef()));
        return ((AdminReply.Condition) operator.receiveMessage()).refused();
    }
}
