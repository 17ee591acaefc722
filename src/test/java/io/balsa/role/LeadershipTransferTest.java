package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Local;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leadership transfers that an operator asks for (thesis §3.10), with one leader among probes. */
final class LeadershipTransferTest {
    private final ServerHarness server = new ServerHarness(3);
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private long term;

    @BeforeEach
    void lead() {
        server.lead();
        term = server.term();
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theTargetIsAskedOnlyWhenItHasTheWholeLog() {
        transfer(1, "n3");
        follow(N2, 2);
        assertThat(server.received(N2)).noneMatch(TimeoutNow.class::isInstance);
        assertThat(server.received(N3)).noneMatch(TimeoutNow.class::isInstance);

        follow(N3, 2);
        server.expect(N3, TimeoutNow.class);

        server.tell(new RequestVote.Request(voiceOf(N3), term + 1, new EntryId(2, term), true));
        assertThat(answer()).isEqualTo(new Transferred(1, term, Optional.empty()));
        assertThat(server.role()).isEqualTo(Follower.NAME);
    }

    @Test
    void aLeaderWithoutRoomAsksTheVotersInTurn() {
        server.tell(new Local.StorageFull(true));
        for (int i = 0; i < 40; i++) {
            follow(N2, 2);
            follow(N3, 2);
            server.pass(100);
        }

        assertThat(server.received(N2)).anyMatch(TimeoutNow.class::isInstance);
        assertThat(server.received(N3)).anyMatch(TimeoutNow.class::isInstance);
    }

    @Test
    void aVoterThatGreetsButNoLongerAnswersIsNotAsked() {
        follow(N3, 2);
        keepLeading();
        server.tell(Hellos.from(voiceOf(N3), "pekko://raft@127.0.0.1:7003/user/raft"));

        transfer(1, "n3");
        follow(N2, 2);

        assertThat(server.received(N3)).noneMatch(TimeoutNow.class::isInstance);
    }

    @Test
    void aTargetThatDoesNotCatchUpWithinAnElectionTimeoutIsGivenUp() {
        follow(N2, 2);
        transfer(1, "n3");
        keepLeading();

        assertThat(answer().refusal()).contains(Refusal.IN_VAIN);
        assertThat(server.received(N3)).noneMatch(TimeoutNow.class::isInstance);
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    @Test
    void aTargetThatDoesNotTakeOverIsGivenUp() {
        follow(N2, 2);
        transfer(1, "n2");
        server.expect(N2, TimeoutNow.class);
        keepLeading();

        assertThat(answer().refusal()).contains(Refusal.IN_VAIN);
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    @Test
    void oneRequestAtATimeAndARepeatedOneOnce() {
        transfer(1, "n3");
        transfer(1, "n3");
        transfer(2, "n2");

        assertThat(answer()).isEqualTo(new Transferred(2, term, Optional.of(Refusal.UNDER_WAY)));
        operator.expectNoMessage();
    }

    @Test
    void aServerWithoutAVoteCannotLead() {
        transfer(1, "n9");
        assertThat(answer().refusal()).contains(Refusal.NOT_A_VOTER);
        transfer(2, "not a name / at all");
        assertThat(answer().refusal()).contains(Refusal.NOT_A_VOTER);
    }

    @Test
    void aTransferToThePresentLeaderSucceedsAtOnce() {
        transfer(1, "n1");
        assertThat(answer()).isEqualTo(new Transferred(1, term, Optional.empty()));
        assertThat(server.role()).isEqualTo(Leader.NAME);
    }

    @Test
    void onlyALeaderTransfersItsLeadership() {
        server.tell(ServerHarness.heartbeat(N2, term + 1, EntryId.NONE));
        transfer(1, "n3");
        assertThat(answer().refusal()).contains(Refusal.NOT_LEADER);
    }

    /** Not at once, so that the leadership does not keep moving. */
    @Test
    void aVoterWithAHigherPriorityLeadsWhenItHasTheWholeLog() {
        follow(N2, 2);
        greetWithPriorityFive();
        follow(N3, 2);
        assertThat(server.received(N3)).noneMatch(TimeoutNow.class::isInstance);

        for (int i = 0; i < 61; i++) {
            server.pass(100);
            greetWithPriorityFive();
            follow(N3, 2);
            follow(N2, 2);
        }
        assertThat(server.received(N2)).noneMatch(TimeoutNow.class::isInstance);
        server.expect(N3, TimeoutNow.class);
    }

    private void greetWithPriorityFive() {
        String address = "pekko://raft@127.0.0.1:7003/user/raft";
        server.tell(Hellos.withPriority(voiceOf(N3), address, 5));
    }

    private void transfer(long request, String to) {
        server.tell(new AdminRequest.Transfer(new Target("test", "main"), request, operator.ref(), Optional.of(to)));
    }

    private Transferred answer() {
        return operator.expectMessageClass(Transferred.class);
    }

    /** N2 answers for longer than an election timeout, N3 does not. */
    private void keepLeading() {
        for (int i = 0; i < 8; i++) {
            server.pass(100);
            follow(N2, 2);
        }
    }

    private void follow(NodeId follower, long match) {
        server.awaitDurable();
        EntryId last = new EntryId(match, term);
        server.tell(new AppendEntries.Response(voiceOf(follower), term, 0, true, last, match, EntryId.NONE));
        server.status();
    }
}
