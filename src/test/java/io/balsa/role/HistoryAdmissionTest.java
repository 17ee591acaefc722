package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.append;
import static io.balsa.role.ServerHarness.heartbeat;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.Lineage;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.storage.offline.FolderCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Single messages of peers with another history, or with a log of a release that had none. */
final class HistoryAdmissionTest {
    private static final History OURS = History.founded(5).asSettled();
    private static final History OTHER = History.founded(7).asSettled();
    private static final Map<String, String> LISTENING = Map.of("raft.membership.listen-before-founding", "on");
    private static final EntryId END = new EntryId(2, 1);

    /** The peers send only what the test says. */
    @AutoClose
    private ServerHarness server = new ServerHarness(3, N2, N3);

    @Test
    void anEmptyServerListensBeforeItAsksForVotes() {
        server.close();
        server = new ServerHarness(3, LISTENING, N2, N3);

        server.tell(new PreVote.Request(voiceOf(N2), 1, EntryId.NONE));
        server.pass(1600);
        assertThat(server.received(N2)).isEmpty();

        server.pass(800);
        assertThat(server.received(N2)).isNotEmpty().hasOnlyElementsOfType(PreVote.Request.class);
    }

    @Test
    void theWaitForAMissingFounderBeginsWithTheFirstGreeting() {
        server.close();
        server = new ServerHarness(3, LISTENING, N2, N3);
        server.pass(5000);
        assertThat(server.role()).isEqualTo(PreCandidate.NAME);

        Sender empty = voiceOf(N2).with(new HistoryTag(1, Optional.empty()));
        server.tell(hello(empty, false, 0));
        server.tell(new PreVote.Response(empty, 1, true));
        assertThat(server.term()).isZero();

        server.pass(1700);
        server.pass(ServerHarness.LONGEST_TIMEOUT);
        server.tell(new PreVote.Response(empty, 1, true));
        assertThat(server.role()).isEqualTo(Candidate.NAME);
    }

    @Test
    void anEmptyServerThatHearsOfCommittedEntriesDuringItsElectionDoesNotWin() {
        server.bringTo(Candidate.NAME);

        server.tell(hello(tagged(N3, OURS, 1), false, 0));
        server.tell(new RequestVote.Response(voiceOf(N2), server.term(), true));

        assertThat(server.role()).isEqualTo(Candidate.NAME);
    }

    @Test
    void anEmptyServerSaysWhyItFollowsNoLaterFounder() {
        server.tell(hello(tagged(N3, OURS, 1), false, 0));

        server.tell(from(tagged(N2, OTHER, 1), append(N2, 1, EntryId.NONE, 1)));

        assertThat(server.status().last()).isEqualTo(EntryId.NONE);
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.GetCondition(new Target("", ""), 1, operator.getRef()));
        assertThat(operator.expectMessageClass(AdminReply.Condition.class).refused())
                .singleElement()
                .satisfies(refused -> assertThat(refused.reason()).contains("leads a new cluster"));
    }

    @Test
    void aCandidateOfAnotherHistoryGetsNoVoteAndRaisesNoTerm() {
        follow(OURS);
        server.pass(3000);

        server.tell(new RequestVote.Request(tagged(N3, OTHER, 8), 9, new EntryId(50, 8), true));

        assertThat(server.term()).isEqualTo(1);
        assertThat(server.received(N3)).doesNotHaveAnyElementsOfTypes(RequestVote.Response.class);
        assertThat(alarms()).containsExactly(Alarm.OTHER_HISTORY);
    }

    @Test
    void aFoundingThatWasNeverSettledGivesWayToTheNext() {
        follow(History.founded(5));

        server.tell(from(tagged(N3, OTHER, 2), append(N3, 2, EntryId.NONE, 2)));

        assertThat(server.status().last()).isEqualTo(new EntryId(1, 2));
        assertThat(history()).isEqualTo(OTHER);
    }

    /** Its entries may be committed without its knowledge, and only a founding can follow a founding that failed. */
    @Test
    void aFoundingThatWasNeverSettledDoesNotGiveWayToARestore() {
        follow(History.founded(5));

        server.tell(from(tagged(N3, History.restored(7), 2), append(N3, 2, EntryId.NONE, 2)));

        assertThat(server.status().last()).isEqualTo(END);
        assertThat(alarms()).containsExactly(Alarm.OTHER_HISTORY);
    }

    @Test
    void aHistoryStaysGivenUpWhenTheRecoveredServerSendsEntries() {
        follow(OURS);

        server.tell(from(tagged(N3, OURS.recovered(7), 2), append(N3, 2, EntryId.NONE, 2)));
        server.pass(3000);

        assertThat(server.role()).isEqualTo(Follower.NAME);
    }

    @Test
    void aServerWhoseHistoryIsGivenUpTakesOverFromNoLeader() {
        follow(OURS);
        server.pass(3000);
        follow(OURS);

        server.tell(hello(tagged(N3, OURS.recovered(7), 2), false, 0));
        server.tell(new TimeoutNow(tagged(N2, OURS, 1), 1));

        assertThat(server.term()).isEqualTo(1);
    }

    @Test
    void preVotesBeginNoElectionOnceTheHistoryIsGivenUp() {
        follow(OURS);
        server.pass(3000);

        server.tell(hello(tagged(N3, OURS.recovered(7), 2), false, 0));
        server.tell(new PreVote.Response(tagged(N2, OURS, 1), 2, true));

        assertThat(server.term()).isEqualTo(1);
    }

    @Test
    void anEmptyCandidateThatHearsOfCommittedEntriesAsksNoMore() {
        server.bringTo(Candidate.NAME);
        server.received(N2);

        server.tell(hello(tagged(N3, OURS, 1), false, 0));
        server.pass(3000);

        assertThat(server.received(N2)).doesNotHaveAnyElementsOfTypes(PreVote.Request.class);
    }

    @Test
    void aFolderOfAnOlderVersionRefusesANewFoundingAndTakesTheIdOfAnUpgrade() {
        server.tell(append(N2, 1, EntryId.NONE, 1, 1));

        server.tell(from(tagged(N3, History.founded(7), 2), append(N3, 2, EntryId.NONE, 2)));
        server.tell(from(tagged(N3, OTHER, 2), append(N3, 2, EntryId.NONE, 2)));
        assertThat(server.status().last()).isEqualTo(END);
        assertThat(alarms()).containsExactly(Alarm.OTHER_HISTORY);

        History upgraded = History.NONE.upgraded(9).asSettled();
        server.tell(from(tagged(N2, upgraded, 1), heartbeat(N2, 1, END)));
        assertThat(history()).isEqualTo(upgraded);
    }

    @Test
    void aLeaderWithoutAnIdIsRefusedAfterTheUpgrade() {
        follow(History.NONE.upgraded(9).asSettled());

        server.tell(from(tagged(N3, History.NONE, 2), append(N3, 2, EntryId.NONE, 2)));

        assertThat(server.status().last()).isEqualTo(END);
        assertThat(server.term()).isEqualTo(1);
    }

    /** These leaders claim no lineage, so only the entries themselves show what they lack. */
    @Test
    void noRequestReplacesACommittedEntryAfterARestartEither() {
        AppendEntries.Request two = append(N2, 1, EntryId.NONE, 1, 1);
        server.tell(new AppendEntries.Request(two.sender(), 1, two.previous(), two.block(), 2, 1, Optional.empty()));
        server.awaitDurable();
        List<RaftMessage> requests = List.of(
                append(N3, 2, EntryId.NONE, 1, 2, 2),
                append(N3, 2, new EntryId(2, 2), 2),
                new InstallSnapshot.Request(voiceOf(N3), 2, new EntryId(2, 2), 0, new byte[0], 0, true));

        for (RaftMessage request : requests) {
            server.tell(request);

            assertThat(server.status().last()).isEqualTo(END);
            assertThat(alarms()).containsExactly(Alarm.OTHER_HISTORY);
            server.restart();
        }
    }

    @Test
    void anEmptyServerMayHearTwoLeadersOfOneTerm() {
        server.tell(from(tagged(N3, OTHER, 1), heartbeat(N3, 1, new EntryId(5, 1))));

        follow(History.restored(5));

        assertThat(history()).isEqualTo(History.restored(5));
    }

    @Test
    void aFoundingWithoutAnIdThatHasFailedGivesWayToOneWithAnId() {
        follow(History.NONE);

        server.tell(from(tagged(N3, OTHER, 2), append(N3, 2, EntryId.NONE, 2)));

        assertThat(server.status().last()).isEqualTo(new EntryId(1, 2));
    }

    @Test
    void aFolderIsNotCalledEmptyWhileASnapshotArrives() {
        for (int offset = 0; offset < 110; offset++) {
            server.tell(new InstallSnapshot.Request(
                    tagged(N2, OURS, 1), 1, new EntryId(900, 1), offset, new byte[1], 0, false));
            server.pass(100);
        }

        assertThat(alarms()).isEmpty();
    }

    @Test
    void aRequestWithoutAClaimIsNotStoredUnderAnUnknownHistory() {
        Sender brief = voiceOf(N2).with(new HistoryTag(4711, Optional.empty()));

        server.tell(from(brief, append(N2, 1, EntryId.NONE, 1)));

        assertThat(server.status().last()).isEqualTo(EntryId.NONE);
    }

    private void follow(History history) {
        server.tell(from(tagged(N2, history, 1), append(N2, 1, EntryId.NONE, 1, 1)));
        server.awaitDurable();
        assertThat(server.status().last()).isEqualTo(END);
    }

    /** A peer whose log begins in this term. */
    private static Sender tagged(NodeId peer, History history, long term) {
        Lineage lineage = new Lineage(List.of(new Lineage.Term(term, 1, 100 * history.id() + term)));
        HistoryTag.Claim claim = new HistoryTag.Claim(history, lineage, 0);
        return voiceOf(peer).with(new HistoryTag(1, Optional.of(claim)));
    }

    private static AppendEntries.Request from(Sender sender, AppendEntries.Request request) {
        return new AppendEntries.Request(
                sender, request.term(), request.previous(), request.block(), 0, 1, Optional.empty());
    }

    private Hello hello(Sender sender, boolean fresh, long applied) {
        Hello.Replica replica = Hellos.replica(0, applied);
        String address = "pekko://raft@127.0.0.1:7999/user/raft";
        Optional<Hello.Formats> formats = Optional.of(Hellos.FORMATS);
        return new Hello(
                sender,
                0,
                fresh,
                address,
                1,
                0,
                formats,
                Optional.of(replica),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private List<String> alarms() {
        return server.status().alarms().stream().map(Alarm::name).toList();
    }

    private History history() {
        server.awaitDurable();
        try (FolderCheck folder = FolderCheck.of(server.disk().syncedCopy())) {
            return folder.history();
        }
    }
}
