package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.N4;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.it.fixture.LogLines;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest.ChangeMembers;
import io.balsa.protocol.AdminRequest.Transfer;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.Members;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of members by one leader among probes (§6, thesis §4). */
final class ReconfigurationTest {
    private static final Target TARGET = new Target("test", "main");
    private static final String ADDRESS = "pekko://raft@127.0.0.1:7004/user/raft";

    private ServerHarness server = new ServerHarness(3);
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

    /** "Raft in its single-server form is unsafe" without it (Ongaro, raft-dev 2015); joint consensus loses nothing. */
    @Test
    void nothingIsChangedBeforeAnEntryOfTheOwnTermIsCommitted() {
        tell(remove(1, "n3"));
        assertThat(answer().refusal()).contains(Refusal.NOT_READY);
        assertThat(server.status().last().index()).isEqualTo(2);
        follow(N2, 2);
        tell(remove(2, "n3"));
        assertThat(server.status().last().index()).isEqualTo(3);
    }

    /** A client repeats a request about once a second until it has the answer, which may take minutes. */
    @Test
    void theAuditLogHasEachRequestOnce() {
        try (LogLines log = new LogLines(Level.INFO)) {
            tell(remove(1, "audited"));
            tell(remove(1, "audited"));
            tell(remove(2, "audited"));
            tell(remove(2, "audited-too"));

            assertThat(log.all())
                    .filteredOn(line -> line.contains("is asked by") && line.contains("audited"))
                    .hasSize(3);
        }
    }

    @Test
    void oneChangeAtATimeAndTheSameOneOnce() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        tell(remove(1, "n3"));
        tell(remove(2, "n2"));
        assertThat(answer()).isEqualTo(new MembersChanged(2, 3, Optional.of(Refusal.UNDER_WAY)));
        assertThat(server.status().last().index()).isEqualTo(3);
        operator.expectNoMessage();
    }

    /** "Once C_old,new has been committed […] it is now safe for the leader to create a log entry describing C_new". */
    @Test
    void theNewConfigurationFollowsWhenBothMajoritiesHaveTheJointOne() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        assertThat(configuration(3).isJoint()).isTrue();
        assertThat(server.status().last().index()).isEqualTo(3);

        follow(N3, 3);
        assertThat(server.status().commitIndex())
                .as("n1 and n3 are no majority of n1 and n2")
                .isEqualTo(2);
        follow(N2, 3);
        Configuration after = configuration(4);
        assertThat(after.voters()).containsExactly(N1, N2);
        assertThat(after.members()).doesNotContainKey(N3);
        operator.expectNoMessage();
        follow(N2, 4);
        assertThat(answer()).isEqualTo(new MembersChanged(1, 4, Optional.empty()));
    }

    @Test
    void aRepeatedRequestGetsTheSameAnswer() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        follow(N2, 3);
        follow(N2, 4);
        MembersChanged first = answer();
        tell(remove(1, "n3"));
        assertThat(answer()).isEqualTo(first);
        assertThat(server.status().last().index()).isEqualTo(4);
    }

    /** "New servers join the cluster as non-voting members […] not considered for majorities" (§6). */
    @Test
    void aLearnerIsSentEntriesAndNotCounted() {
        addN4();
        follow(N4, 3);
        assertThat(server.status().commitIndex()).isEqualTo(2);
        follow(N2, 3);
        assertThat(server.status().commitIndex()).isEqualTo(3);
        assertThat(answer().refusal()).isEmpty();
    }

    /** "Once the new servers have caught up with the rest of the cluster, the reconfiguration can proceed" (§6). */
    @Test
    void aPromotedServerMustCatchUpFirst() {
        addN4();
        follow(N2, 3);
        answer();
        tell(promote(2, "n4"));
        assertThat(server.status().last().index()).isEqualTo(3);
        follow(N4, 2);
        assertThat(server.status().last().index()).isEqualTo(3);

        follow(N4, 3);
        Configuration joint = configuration(4);
        assertThat(joint.voters()).containsExactly(N1, N2, N3, N4);
        assertThat(joint.storageOf(N4)).contains((long) N4.hashCode());
    }

    @Test
    void aServerThatDoesNotCatchUpInTimeGetsNoVote() {
        addN4();
        follow(N2, 3);
        answer();
        tell(promote(2, "n4"));
        for (int i = 0; i < 25; i++) {
            server.pass(100);
            follow(N2, 3);
        }
        assertThat(answer().refusal()).contains(Refusal.NOT_CAUGHT_UP);
        assertThat(server.status().last().index()).isEqualTo(3);
    }

    @Test
    void aChangeThatWouldLeaveNoMajorityIsRefusedUnlessForced() {
        follow(N2, 2);
        server.silence(N3);
        for (int i = 0; i < 8; i++) {
            server.pass(100);
            follow(N2, 2);
        }
        tell(remove(1, "n2"));
        assertThat(answer().refusal()).contains(Refusal.NO_QUORUM);
        tell(new ChangeMembers(TARGET, 2, operator.ref(), Members.removing("n2").forced()));
        assertThat(configuration(3).voters()).containsExactly(N1, N3);
    }

    /** A promotion may wait a minute for its learner. A pause that the leader survives must not end it. */
    @Test
    void aPromotionOutlastsAShortSilenceOfAllVoters() {
        server.close();
        server = ServerHarness.with(Map.of("raft.election-timeout.max", "1000 ms"));
        lead();
        addN4();
        follow(N2, 3);
        assertThat(answer().refusal()).isEmpty();
        tell(promote(2, "n4"));
        server.silence(N2);
        server.silence(N3);

        server.pass(700);
        follow(N2, 3);
        follow(N4, 3);

        operator.expectNoMessage();
        assertThat(configuration(4).voters()).contains(N4);
    }

    /**
     * A server that sends {@code Hello} messages may follow another leader or none, and would not store the entries
     * that the change needs.
     */
    @Test
    void aServerThatSendsHelloButDoesNotFollowIsNotUp() {
        for (int i = 0; i < 8; i++) {
            server.pass(100);
            follow(N2, 2);
        }
        tell(remove(1, "n2"));
        assertThat(answer().refusal()).contains(Refusal.NO_QUORUM);
    }

    @Test
    void aLeaderThatIsReplacedByMistakeStepsDownAsALearner() {
        follow(N2, 2);
        follow(N3, 2);
        tell(new ChangeMembers(TARGET, 1, operator.ref(), Members.renewing("n1")));
        for (int index = 3; index <= 4; index++) {
            follow(N2, index);
            follow(N3, index);
        }

        assertThat(answer().refusal()).contains(Refusal.LEADERSHIP_LOST);
        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(configuration(4).isLearner(NodeId.of("n1"))).isTrue();
    }

    /** "The leader steps down (returns to follower state) once it has committed the C_new log entry" (§6). */
    @Test
    void aLeaderThatIsRemovedLeadsUntilTheNewConfigurationIsCommittedAndDoesNotCountItself() {
        follow(N2, 2);
        follow(N3, 2);
        tell(remove(1, "n1"));
        follow(N2, 3);
        assertThat(server.status().commitIndex())
                .as("n1 and n2, of n2 and n3 only n2")
                .isEqualTo(2);
        follow(N3, 3);
        assertThat(configuration(4).voters()).containsExactly(N2, N3);
        follow(N2, 4);
        assertThat(server.status().commitIndex()).isEqualTo(3);
        assertThat(server.role()).isEqualTo(Leader.NAME);

        follow(N3, 4);
        assertThat(answer().refusal()).isEmpty();
        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(server.status().commitIndex()).isEqualTo(4);
        assertThat(server.received(N2).stream().anyMatch(TimeoutNow.class::isInstance)
                        || server.received(N3).stream().anyMatch(TimeoutNow.class::isInstance))
                .as("another server takes over at once")
                .isTrue();
        server.pass(3 * ServerHarness.LONGEST_TIMEOUT);
        assertThat(server.role()).as("it never stands again").isEqualTo(Follower.NAME);
    }

    /** A joint configuration may need the vote of the server that stops; nobody could complete it then. */
    @Test
    void aLeaderThatStopsCompletesAJointConfigurationBeforeItHandsOver() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        tell(new Local.Resign(server.kit().<Local.Resigned>createTestProbe().ref()));

        follow(N2, 3);
        assertThat(server.received(N2)).noneMatch(TimeoutNow.class::isInstance);
        assertThat(server.status().last().index()).isEqualTo(4);

        follow(N2, 4);
        server.expect(N2, TimeoutNow.class);
    }

    @Test
    void theOutcomeOfAChangeIsUnknownWhenItsLeaderIsReplaced() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        server.tell(new RequestVote.Response(voiceOf(N2), term + 1, false));
        MembersChanged lost = answer();
        assertThat(lost.refusal()).contains(Refusal.LEADERSHIP_LOST);
    }

    /** A leader that hands over appends nothing, so the new configuration does not follow the committed joint one. */
    @Test
    void aLeaderMayEndInTheMiddleOfAChange() {
        server.close();
        server = new ServerHarness(5);
        lead();
        List.of(N2, N3).forEach(peer -> follow(peer, 2));
        tell(remove(1, "n5"));
        follow(N2, 3);
        tell(new Transfer(TARGET, 2, server.kit().<AdminReply>createTestProbe().ref(), Optional.of("n2")));
        server.expect(N2, TimeoutNow.class);
        follow(N3, 3);
        assertThat(server.status().commitIndex()).isEqualTo(3);
        assertThat(server.status().last().index()).isEqualTo(3);

        tell(ServerHarness.heartbeat(N2, term + 1, EntryId.NONE));

        assertThat(answer().refusal()).contains(Refusal.LEADERSHIP_LOST);
        assertThat(server.role()).isEqualTo(Follower.NAME);
    }

    @Test
    void onlyALeaderChangesMembers() {
        server.tell(ServerHarness.heartbeat(N2, term + 1, EntryId.NONE));
        tell(remove(1, "n3"));
        assertThat(answer().refusal()).contains(Refusal.NOT_LEADER);
    }

    @Test
    void anInvalidNameOrAddressIsRefused() {
        follow(N2, 2);
        tell(promote(1, "no name / at all"));
        assertThat(answer().refusal()).contains(Refusal.SENSELESS);
        tell(add(2, "n4", "somewhere"));
        assertThat(answer().refusal()).contains(Refusal.SENSELESS);
        tell(add(3, "n4", "127.0.0.1:7054")); // older members could not read it in the log
        assertThat(answer().refusal()).contains(Refusal.SENSELESS);
    }

    /** What the learner acknowledged with its first data folder does not hold for the second. */
    @Test
    void aLearnerWithAnotherFolderBeginsAnew() {
        addN4();
        follow(N4, 3);
        assertThat(match(N4)).isEqualTo(3);
        server.tell(new AppendEntries.Response(
                new Sender("test", "main", N4, N1, 77, 0), term, 0, false, new EntryId(3, term), 0, EntryId.NONE));
        assertThat(match(N4)).isZero();
    }

    /** A late answer about the former data folder does not hold for the present one. */
    @Test
    void aSnapshotThatAnotherFolderHasIsNotCounted() {
        addN4();
        follow(N4, 3);
        server.tell(new InstallSnapshot.Response(
                new Sender("test", "main", N4, N1, 77, 0),
                term,
                new EntryId(5, term),
                0,
                InstallSnapshot.State.INSTALLED));
        assertThat(match(N4)).isEqualTo(3);
    }

    /** The leader keeps sending entries to a removed member for a while, unless other unknown peers take its place. */
    @Test
    void theLinkToARemovedMemberMayBeDroppedBeforeItLearnsOfItsRemoval() {
        server.silence(N3);
        for (int i = 0; i < 8; i++) {
            server.pass(100);
            follow(N2, 2);
        }
        tell(remove(1, "n3"));
        follow(N2, 3);
        assertThat(configuration(4).voters()).containsExactly(N1, N2);
        for (int i = 10; i < 30; i++) {
            String address = "pekko://raft@127.0.0.1:71" + i + "/user/raft";
            server.tell(Hellos.from(voiceOf(NodeId.of("n" + i)), address));
        }
        server.pass(100);
        follow(N2, 4);
        assertThat(server.role()).isEqualTo(Leader.NAME);
        assertThat(answer().refusal()).isEmpty();
    }

    @Test
    void aRemovalThatWasMadeSucceedsAgainButNotThatOfAStranger() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        follow(N2, 3);
        follow(N2, 4);
        answer();

        tell(remove(2, "n3"));
        assertThat(answer()).isEqualTo(new MembersChanged(2, 4, Optional.empty()));

        tell(remove(3, "n33"));
        assertThat(answer().refusal()).contains(Refusal.NOT_A_MEMBER);
        tell(promote(4, "n3"));
        assertThat(answer().refusal()).contains(Refusal.NOT_A_MEMBER);
    }

    @Test
    void aRemovalSucceedsAgainAfterARestart() {
        addN4();
        follow(N2, 3);
        tell(remove(2, "n4"));
        follow(N2, 4);
        operator.receiveSeveralMessages(2);
        server.restart();
        lead();
        follow(N2, server.status().last().index());

        tell(remove(3, "n4"));

        assertThat(answer().refusal()).isEmpty();
    }

    /** The first client has timed out. The second must not hear that the change is not made, when it then is. */
    @Test
    void aChangeThatIsAskedForAgainWhileItIsUnderWayIsAnsweredAtItsEnd() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        tell(remove(2, "n3"));
        follow(N2, 3);
        follow(N2, 4);

        assertThat(operator.receiveSeveralMessages(2))
                .containsExactly(
                        new MembersChanged(1, 4, Optional.empty()), new MembersChanged(2, 4, Optional.empty()));
    }

    @Test
    void aFormerMemberIsLeftOutOfTheRemovalOfAVoter() {
        addN4();
        follow(N2, 3);
        tell(remove(2, "n4"));
        follow(N2, 4);

        tell(new ChangeMembers(TARGET, 3, operator.ref(), Members.removing("n3", "n4")));

        assertThat(configuration(5).leaving()).containsExactly(N3);
    }

    @Test
    void aRemovalSucceedsAgainAfterASnapshotHasReplacedIt() {
        follow(N2, 2);
        tell(remove(1, "n3"));
        follow(N2, 3);
        follow(N2, 4);
        answer();
        tell(new Local.Compacted(new EntryId(4, term)));

        tell(remove(2, "n3"));

        assertThat(answer().refusal()).isEmpty();
    }

    private long match(NodeId node) {
        return server.status().peers().stream()
                .filter(peer -> peer.node().equals(node.name()))
                .findFirst()
                .orElseThrow()
                .matchIndex();
    }

    private void addN4() {
        follow(N2, 2);
        tell(add(1, "n4", ADDRESS));
        server.status();
        server.tell(Hellos.from(voiceOf(N4), ADDRESS));
        server.announceReplica(N4, Hellos.REPLICA);
    }

    private ChangeMembers add(long request, String name, String address) {
        return new ChangeMembers(TARGET, request, operator.ref(), Members.adding(Map.of(name, address)));
    }

    private ChangeMembers promote(long request, String name) {
        return new ChangeMembers(TARGET, request, operator.ref(), Members.promoting(name));
    }

    private ChangeMembers remove(long request, String name) {
        return new ChangeMembers(TARGET, request, operator.ref(), Members.removing(name));
    }

    private void tell(RaftMessage request) {
        server.tell(request);
        server.status();
    }

    private MembersChanged answer() {
        return operator.expectMessageClass(MembersChanged.class);
    }

    /** The configuration that N2 is sent for this index. */
    private Configuration configuration(long index) {
        AppendEntries.Request next = server.expect(N2, AppendEntries.Request.class);
        while (next.block().length == 0 || next.entries().last().index() < index) {
            next = server.expect(N2, AppendEntries.Request.class);
        }
        Payload payload = next.entries().from(index).iterator().next().payload();
        return ((Payload.Reconfigure) payload).configuration();
    }

    private void follow(NodeId follower, long match) {
        server.awaitDurable();
        EntryId last = new EntryId(match, term);
        server.tell(new AppendEntries.Response(voiceOf(follower), term, 0, true, last, match, EntryId.NONE));
        server.status();
    }
}
