package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.N4;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Refused;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Rejected;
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

    private ServerHarness server = new ServerHarness(3);
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theLeaderTakesANewLevelWhenEveryMemberReadsIt() {
        lead();
        server.announceFormats(N2, TODAYS);
        beat(2);
        assertThat(lastIndex()).as("n3 has not said that it reads it").isEqualTo(2);

        server.announceFormats(N3, TODAYS);
        beat(2);
        assertThat(lastIndex()).isEqualTo(3);
        assertThat(formats())
                .as("before the entry is committed")
                .isEqualTo(new FormatLevels(1, FormatLevel.NEWEST, FormatLevel.NEWEST, Optional.of(true)));
        follow(3);
        assertThat(formats())
                .isEqualTo(new FormatLevels(
                        FormatLevel.NEWEST, FormatLevel.NEWEST, FormatLevel.NEWEST, Optional.of(true)));
        beat(3);
        assertThat(lastIndex()).as("it is taken once").isEqualTo(3);
    }

    /** Two nodes of a new cluster can elect a leader that does not hear the third one yet. */
    @Test
    void aKeptSessionWaitsForTheLastNodeOfANewCluster() {
        leadWithoutN3();

        assertThat(appendsKeptSession()).isFalse();
        assertThat(client.expectMessageClass(Rejected.class).reason()).isEqualTo(Reason.BUSY);

        for (int i = 0; i < 26; i++) {
            beat(2);
        }
        assertThat(appendsKeptSession())
                .as("after first-word-timeout, so that its answer tells the level")
                .isTrue();
    }

    @Test
    void aKeptSessionDoesNotWaitForAnOlderNode() {
        server.announceFormats(N2, TODAYS);
        server.announceFormats(N3, Hello.Formats.FIRST);
        lead();

        assertThat(appendsKeptSession()).isTrue();
    }

    @Test
    void aKeptSessionDoesNotWaitAtTheNewestLevel() {
        reachTheNewest();

        assertThat(appendsKeptSession()).isTrue();
    }

    @Test
    void aMemberThatIsDownMayComeBackWithAnOlderVersion() {
        leadWithoutN3();
        beat(2);
        assertThat(formats().cluster()).isEqualTo(FormatLevel.FIRST);
    }

    @Test
    void oneSettingHoldsTheClusterBack() {
        server.close();
        server = ServerHarness.with(Map.of("raft.format-level", "1"));
        allReadTheNewest();
        lead();
        beat(2);
        assertThat(lastIndex()).isEqualTo(2);
        assertThat(formats()).isEqualTo(new FormatLevels(1, FormatLevel.NEWEST, 1, Optional.of(true)));
    }

    @Test
    void anOlderVersionIsRefusedWithTheReason() {
        reachTheNewest();
        server.announceFormats(N3, Hello.Formats.FIRST);
        server.pass(300);

        assertThat(refused()).singleElement().satisfies(refused -> {
            assertThat(refused.node()).isEqualTo("n3");
            assertThat(refused.reason()).isEqualTo("n3" + LocalReplica.TOO_OLD);
        });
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
        server.announceFormats(N2, TODAYS);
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
        server.tell(Hellos.from(voiceOf(N4), ADDRESS));
        server.tell(new AdminRequest.ChangeMembers(
                TARGET, 1, operator.ref(), AdminRequest.Members.adding(Map.of("n4", ADDRESS))));

        MembersChanged answer = (MembersChanged) operator.receiveMessage();
        assertThat(answer.refusal()).contains(MembersChanged.Refusal.NOT_CAUGHT_UP);
        assertThat(answer.reason()).contains("n4" + LocalReplica.TOO_OLD);
        assertThat(lastIndex()).isEqualTo(2);
    }

    private boolean appendsKeptSession() {
        long before = lastIndex();
        Client receiver = new Client(client.ref(), client.ref());
        server.tell(new ClientRequest.OpenSession(TARGET, 1, receiver, Optional.of(1000L)));
        return lastIndex() > before;
    }

    private List<Refused> refused() {
        server.tell(new AdminRequest.GetCondition(TARGET, 1, operator.ref()));
        return ((Condition) operator.receiveMessage()).refused();
    }

    private void leadWithoutN3() {
        allReadTheNewest();
        server.pass(300);
        server.silence(N3);
        server.tell(ServerHarness.heartbeat(N2, server.term() + 1, EntryId.NONE));
        server.pass(1000);
        lead();
    }

    private void reachTheNewest() {
        allReadTheNewest();
        lead();
        assertThat(formats().cluster()).as("a new cluster begins with it").isEqualTo(FormatLevel.NEWEST);
    }

    private void allReadTheNewest() {
        server.announceFormats(N2, TODAYS);
        server.announceFormats(N3, TODAYS);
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
