package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.N4;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Members;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Refused;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Rejected;
import io.balsa.released.Levels;
import io.balsa.role.replica.LocalReplica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A cluster with nodes of several versions writes only what all of them can read. */
final class FormatLevelTest {
    private static final Target TARGET = new Target("test", "main");
    private static final String ADDRESS = "pekko://raft@127.0.0.1:7004/user/raft";

    private static final Hello.Formats TODAYS = new Hello.Formats(FormatLevel.NEWEST, FormatLevel.NEWEST);

    private static final Hello.Formats LAST_RELEASE = new Hello.Formats(FormatLevel.FLOOR, FormatLevel.FLOOR);
    private static final Hello.Formats OLDER = new Hello.Formats(Levels.SIXTH, Levels.SIXTH);

    private ServerHarness server = new ServerHarness(3);
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aNewClusterHasTheNewestLevelFromItsFirstEntryAlthoughAFounderWasNeverHeard() {
        restart(new ServerHarness(3, N3));
        lead();

        assertThat(firstEntryFor(N2).payload()).isInstanceOfSatisfying(Payload.Reconfigure.class, first -> {
            assertThat(first.configuration().formatLevel()).isEqualTo(FormatLevel.NEWEST);
            assertThat(first.configuration().decisions().quotaBytes()).isPositive();
        });
    }

    @Test
    void aFounderThatWasNeverHeardIsTakenToKeepItsKeysOnDiskToo() {
        restart(new ServerHarness(3, Map.of(ServerHarness.KEY_VALUES, "", "raft.store.key-values", "disk"), N2, N3));
        server.lead();

        assertThat(((Payload.Reconfigure) firstEntryFor(N2).payload())
                        .configuration()
                        .decisions()
                        .diskQuota()
                        .keyValues())
                .isTrue();
    }

    @Test
    void theLeaderTakesTheNewestLevelWhenEveryMemberReadsIt() {
        announce(N3, LAST_RELEASE);
        lead();
        beat(2);
        assertThat(lastIndex()).isEqualTo(2);

        announce(N3, TODAYS);
        beat(2);
        assertThat(lastIndex()).isEqualTo(3);
        assertThat(formats().cluster()).as("before the entry is committed").isEqualTo(FormatLevel.FLOOR);
        follow(3);
        assertThat(formats().cluster()).isEqualTo(FormatLevel.NEWEST);
        beat(3);
        assertThat(lastIndex()).as("it is taken once").isEqualTo(3);
    }

    @Test
    void aMemberThatIsDownMayComeBackWithTheLastRelease() {
        storeLogAt(FormatLevel.FLOOR);
        server.silence(N3);
        server.pass(1000);
        server.lead();
        beat(2);

        assertThat(formats().cluster()).isEqualTo(FormatLevel.FLOOR);
    }

    @Test
    void oneSettingHoldsTheClusterAtTheFloor() {
        restart(ServerHarness.with(Map.of("raft.format-level", "" + FormatLevel.FLOOR)));
        lead();
        beat(2);
        assertThat(lastIndex()).isEqualTo(2);
        assertThat(formats()).isEqualTo(new FormatLevels(FormatLevel.FLOOR, FormatLevel.NEWEST, FormatLevel.FLOOR));
    }

    @Test
    void theFirstEntryOfALeaderRaisesAnOlderLogToTheFloorWithoutAsking() {
        restart(new ServerHarness(3, N3));
        storeLogAt(Levels.SECOND);
        server.lead();
        follow(3);

        assertThat(formats().cluster()).isEqualTo(FormatLevel.FLOOR);
        assertThat(firstEntryFor(N2).payload()).isInstanceOf(Payload.Reconfigure.class);
    }

    @Test
    void aNodeBelowTheFloorIsRefusedWithTheStepAndElectsNoLeader() {
        storeLogAt(Levels.SIXTH);
        announce(N2, OLDER);
        askForPreVotes();

        server.tell(new PreVote.Response(voiceOf(N2), server.term() + 1, true));

        assertThat(server.role()).isNotEqualTo(Candidate.NAME);
        assertThat(refused()).extracting(Refused::reason).containsExactly("n2" + LocalReplica.BELOW_FLOOR);
    }

    @Test
    void onAnOlderLogAVoteCountsOnlyAfterItsSenderHasNamedItsRelease() {
        restart(new ServerHarness(3, N3));
        storeLogAt(Levels.SIXTH);
        askForPreVotes();

        server.tell(new PreVote.Response(voiceOf(N3), server.term() + 1, true));
        assertThat(server.role()).isEqualTo(PreCandidate.NAME);

        server.tell(Hellos.from(voiceOf(N3), ServerHarness.addressInSettings(N3)));
        server.tell(new PreVote.Response(voiceOf(N3), server.term() + 1, true));
        assertThat(server.role()).isEqualTo(Candidate.NAME);
    }

    @Test
    void theLastReleaseIsRefusedAtTheNewestLevel() {
        reachTheNewest();
        announce(N3, LAST_RELEASE);

        assertThat(refused()).extracting(Refused::reason).containsExactly("n3" + LocalReplica.TOO_OLD);
    }

    @Test
    void aClientBelowTheFloorIsRefused() {
        Client receiver = new Client(client.ref(), client.ref());
        Optional<Long> none = Optional.empty();

        server.tell(new ClientRequest.Query(
                TARGET, 1, receiver, Consistency.STALE, Long.MAX_VALUE, new byte[1][1], none, none, Optional.empty()));

        assertThat(client.expectMessageClass(Rejected.class).reason()).isEqualTo(Reason.UNSUPPORTED);
    }

    @Test
    void aServerWithOnlyOneMachineRefusesACommandForANamedOne() {
        lead();
        byte[][] command = {MachineAddress.put(ServerHarness.QUEUE, new byte[1])};

        server.tell(new ClientRequest.Submit(
                TARGET,
                1,
                new Client(client.ref(), client.ref()),
                0,
                0,
                0,
                command,
                Optional.empty(),
                Optional.empty()));

        assertThat(client.expectMessageClass(Rejected.class).reason()).isEqualTo(Reason.UNSUPPORTED);
        assertThat(lastIndex()).isEqualTo(2);
    }

    /** Its main state machine would get the query with the name. */
    @Test
    void anEmptyServerAnswersNoStaleQueryForANamedMachine() {
        restart(ServerHarness.with(Map.of(ServerHarness.QUEUE, "")));
        byte[][] query = {MachineAddress.put(ServerHarness.QUEUE, new byte[1])};

        server.tell(PlainRequests.query(
                TARGET, 1, new Client(client.ref(), client.ref()), Consistency.STALE, Long.MAX_VALUE, query));

        assertThat(client.expectMessageClass(Rejected.class).reason()).isEqualTo(Reason.NOT_LEADER);
    }

    @Test
    void aServerThatCanReadTheLevelIsHeardEvenIfItDidNotAgree() {
        reachTheNewest();
        server.announceFormats(N3, new Hello.Formats(FormatLevel.NEWEST, FormatLevel.FIRST));
        server.pass(300);

        assertThat(refused()).isEmpty();
    }

    @Test
    void anotherFolderInTheNameOfAMemberDoesNotSpeakForIt() {
        announce(N3, LAST_RELEASE);
        lead();
        beat(2);
        Sender twin = new Sender("test", "main", N3, N1, 815, 0);
        server.tell(new Hello(
                twin,
                0,
                false,
                ADDRESS,
                1,
                0,
                Optional.of(TODAYS),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        follow(2);

        assertThat(lastIndex()).isEqualTo(2);
    }

    @Test
    void anOlderVersionIsNotMadeAMember() {
        reachTheNewest();
        server.tell(new Hello(
                voiceOf(N4),
                0,
                false,
                ADDRESS,
                1,
                0,
                Optional.of(LAST_RELEASE),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        server.tell(new AdminRequest.ChangeMembers(TARGET, 1, operator.ref(), Members.adding(Map.of("n4", ADDRESS))));

        MembersChanged answer = (MembersChanged) operator.receiveMessage();
        assertThat(answer.refusal()).contains(MembersChanged.Refusal.NOT_CAUGHT_UP);
        assertThat(answer.reason()).contains("n4" + LocalReplica.TOO_OLD);
        assertThat(lastIndex()).isEqualTo(2);
    }

    private List<Refused> refused() {
        server.tell(new AdminRequest.GetCondition(TARGET, 1, operator.ref()));
        return ((Condition) operator.receiveMessage()).refused();
    }

    private void restart(ServerHarness other) {
        server.close();
        server = other;
    }

    private void announce(NodeId peer, Hello.Formats formats) {
        server.announceFormats(peer, formats);
        server.pass(300);
    }

    /** Lets n2 lead for one entry, a configuration. */
    private void storeLogAt(int level) {
        Configuration members = Configuration.of(Map.of(
                N1, ServerHarness.addressInSettings(N1),
                N2, ServerHarness.addressInSettings(N2),
                N3, ServerHarness.addressInSettings(N3)));
        LogEntry first = new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(members.atFormatLevel(level)));
        server.tell(new AppendEntries.Request(
                voiceOf(N2), 1, EntryId.NONE, Entries.of(first).toByteArray(), 0, 1, Optional.empty()));
        server.awaitDurable();
    }

    private void askForPreVotes() {
        while (!server.role().equals(PreCandidate.NAME)) {
            server.pass(100);
        }
    }

    private LogEntry firstEntryFor(NodeId peer) {
        return server.received(peer).stream()
                .filter(AppendEntries.Request.class::isInstance)
                .flatMap(request -> ((AppendEntries.Request) request).entries().toList().stream())
                .findFirst()
                .orElseThrow();
    }

    private void reachTheNewest() {
        lead();
        assertThat(formats().cluster()).as("a new cluster begins with it").isEqualTo(FormatLevel.NEWEST);
    }

    /** Makes this server leader. It changes nothing before its first entries are committed. */
    private void lead() {
        server.lead();
        follow(2);
    }

    /** Lets enough time pass for a {@code Hello} and a heartbeat, which n2 answers. */
    private void beat(long index) {
        for (int i = 0; i < 4; i++) {
            server.pass(100);
            follow(index);
        }
    }

    private void follow(long index) {
        server.awaitDurable();
        long term = server.term();
        EntryId last = new EntryId(index, term);
        server.tell(new AppendEntries.Response(voiceOf(N2), term, Long.MAX_VALUE, true, last, index, EntryId.NONE));
        server.status();
    }

    private long lastIndex() {
        return server.status().last().index();
    }

    private FormatLevels formats() {
        return server.status().formats().orElseThrow();
    }
}
