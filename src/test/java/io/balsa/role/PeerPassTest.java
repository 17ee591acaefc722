package io.balsa.role;

import static io.balsa.role.ServerHarness.N1;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.TimeoutNow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A server, n1, whose peers must show a pass in every message. It has given each peer its own pass, over a connection
 * on which it saw the peer's certificate.
 */
final class PeerPassTest {
    /** The pass that n2 has given to n1. */
    private static final long OFFER = 4711;

    private ServerHarness server;

    @BeforeEach
    void start() {
        server = ServerHarness.with(Map.of(ServerHarness.DEMANDS_PASSES, "on"));
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aVoteRequestInTheNameOfAnotherIsIgnored() {
        long term = server.term();

        server.tell(new RequestVote.Request(voiceOf(N2), term + 5, new EntryId(9, 9), true));
        server.tell(new RequestVote.Request(showing(N2, server.passOf(N3)), term + 5, new EntryId(9, 9), true));
        assertThat(server.term()).isEqualTo(term);
        server.expectNothing(N2);

        meet(N2);
        server.tell(new RequestVote.Request(showing(N2, server.passOf(N2)), term + 5, new EntryId(9, 9), true));
        assertThat(server.term()).as("with the pass").isEqualTo(term + 5);
    }

    @Test
    void aProcessThatUsesAnotherNameIsReportedOnceASecond() {
        server.pass(11_000);
        LoggingTestKit.error("n1 refuses messages in the name of n2")
                .withOccurrences(2)
                .expect(server.kit().system(), () -> {
                    speakAsN2(100);
                    server.pass(1_100);
                    speakAsN2(100);
                    return server.term();
                });
    }

    /** After a restart, n2 may reach n1 long before n1 reaches n2 and can give it a new pass. */
    @Test
    void anOldPassIsReportedOnlyWhenThePeerHasLongHadTheNewOne() {
        Sender outdated = showing(N2, server.passOf(N2) + 1);

        LoggingTestKit.error("n1 refuses messages in the name of n2")
                .withOccurrences(1)
                .expect(server.kit().system(), () -> {
                    server.pass(11_000);
                    speakAs(outdated, 1);
                    meet(N2);
                    server.pass(1_100);
                    speakAs(outdated, 1);
                    server.pass(11_000);
                    speakAs(outdated, 1);
                    return server.term();
                });
    }

    @Test
    void aWrongPassIsReportedAlsoWhenThePeerItselfStaysAway() {
        LoggingTestKit.error("n1 refuses messages in the name of n2")
                .expect(server.kit().system(), () -> {
                    server.pass(121_000);
                    speakAs(showing(N2, server.passOf(N2) + 1), 1);
                    return server.term();
                });
    }

    private void speakAsN2(int times) {
        speakAs(voiceOf(N2), times);
    }

    private void speakAs(Sender sender, int times) {
        for (int i = 0; i < times; i++) {
            server.tell(new AppendEntries.Request(sender, 99, EntryId.NONE, new byte[0], 0, 1, Optional.empty()));
        }
        assertThat(server.term()).isLessThan(99);
    }

    /**
     * A process that claims to be n2 offers a pass. The answer goes to n2 itself, which alone sees that the offer has
     * arrived, and which pass to show.
     */
    @Test
    void aHelloWithAnOfferIsAnsweredToThePeerItself() {
        server.receivedWithHellos(N2);
        server.tell(hello(voiceOf(N2), OFFER));

        Hello answer = greeting(server.receivedWithHellos(N2));
        assertThat(answer.sender().pass()).isEqualTo(OFFER);
        assertThat(answer.offer()).isEqualTo(server.passOf(N2));

        server.tell(hello(voiceOf(N2), 0));
        assertThat(server.receivedWithHellos(N2))
                .as("without an offer there is nothing to answer")
                .isEmpty();
    }

    /** An offer counts only in a message that shows the right pass. From then on the server shows the offered pass. */
    @Test
    void theServerShowsWhatThePeerHasGivenIt() {
        server.tell(hello(voiceOf(N2), OFFER + 1));
        server.receivedWithHellos(N2);
        meet(N2);

        assertThat(greeting(server.receivedWithHellos(N2)).sender().pass())
                .as("at once")
                .isEqualTo(OFFER);
        List<RaftMessage> told = server.received(N2);
        // a quiet peer is sent only probes, and some of them are Hellos
        for (int passed = 0; told.isEmpty() && passed < 30_000; passed += 500) {
            server.pass(500);
            told = server.received(N2);
        }
        assertThat(told).as("it stands for election").isNotEmpty();
        assertThat(told)
                .allSatisfy(
                        message -> assertThat(((Rpc) message).sender().pass()).isEqualTo(OFFER));
    }

    @Test
    void nothingSecretIsSentWhereThePeerHasNotProvenWhoItIs() {
        meet(N2);
        server.receivedWithHellos(N2);
        server.stopProvingPeers();

        server.pass(3_000);
        assertThat(server.receivedWithHellos(N2)).isNotEmpty().allSatisfy(message -> {
            assertThat(message).isInstanceOf(Hello.class);
            assertThat(((Hello) message).sender().pass()).isZero();
            assertThat(((Hello) message).offer()).isZero();
        });
    }

    @Test
    void noPassIsEverLogged() {
        String pass = Long.toString(server.passOf(N2));

        assertThat(showing(N2, server.passOf(N2)).toString()).doesNotContain(pass);
        assertThat(hello(showing(N2, server.passOf(N2)), server.passOf(N2)).toString())
                .doesNotContain(pass);
    }

    @Test
    void aLeaderThatHasRemovedItselfIsAnsweredAndCanHandOver() {
        server.pass(ServerHarness.SHORTEST_TIMEOUT);
        Sender leader = meet(N2);
        appendMembers(leader, EntryId.NONE, N1, N3);
        server.tell(hello(leader, OFFER));
        server.received(N2);

        server.tell(new AppendEntries.Request(leader, 1, new EntryId(1, 1), new byte[0], 1, 2, Optional.empty()));
        assertThat(server.received(N2)).singleElement().isInstanceOf(AppendEntries.Response.class);
        server.tell(new TimeoutNow(leader, 1));
        assertThat(server.role()).isEqualTo(Candidate.NAME);
    }

    /** The new replica of a small shard may be asked to lead before the next greetings. */
    @Test
    void aServerThatJoinsStaysInTouchWithThePeersThatItHasMet() {
        server.close();
        server = ServerHarness.with(Map.of(ServerHarness.DEMANDS_PASSES, "on", "raft.join", "on"));
        Sender leader = meet(N2);
        Sender other = meet(N3);

        appendMembers(leader, EntryId.NONE, N1, N2, N3);
        server.tell(new PreVote.Request(other, 2, new EntryId(1, 1)));

        assertThat(server.received(N2)).hasAtLeastOneElementOfType(AppendEntries.Response.class);
        assertThat(server.received(N3))
                .singleElement()
                .isInstanceOfSatisfying(
                        PreVote.Response.class,
                        answer -> assertThat(answer.sender().pass()).isEqualTo(OFFER));
    }

    @Test
    void aRemovedMemberCannotSpeakForANewOneOfItsName() {
        server.pass(ServerHarness.SHORTEST_TIMEOUT);
        Sender leader = meet(N2);
        Sender removed = meet(N3);
        appendMembers(leader, EntryId.NONE, N1, N2);
        server.tell(hello(removed, OFFER));
        appendMembers(leader, new EntryId(1, 1), N1, N2, N3);

        server.tell(new RequestVote.Request(removed, 5, new EntryId(9, 1), true));
        assertThat(server.term()).isEqualTo(1);
        server.tell(new RequestVote.Request(meet(N3), 5, new EntryId(9, 1), true));
        assertThat(server.term()).as("with the new pass").isEqualTo(5);
    }

    private void appendMembers(Sender leader, EntryId previous, NodeId... members) {
        Configuration configuration = Configuration.of(
                Stream.of(members).collect(Collectors.toMap(id -> id, ServerHarness::addressInSettings)));
        LogEntry entry = new LogEntry(new EntryId(previous.index() + 1, 1), 0, new Payload.Reconfigure(configuration));
        server.tell(new AppendEntries.Request(
                leader, 1, previous, Entries.of(List.of(entry)).toByteArray(), 0, 1, Optional.empty()));
        server.awaitDurable();
        assertThat(server.status().last()).isEqualTo(entry.id());
    }

    private Sender meet(NodeId peer) {
        Sender sender = showing(peer, server.passOf(peer));
        server.tell(hello(sender, OFFER));
        return sender;
    }

    private static Hello hello(Sender sender, long offer) {
        return new Hello(
                sender,
                0,
                false,
                ServerHarness.addressInSettings(sender.from()),
                1,
                offer,
                Optional.of(Hellos.FORMATS),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Sender showing(NodeId peer, long pass) {
        return voiceOf(peer).withPass(pass);
    }

    private static Hello greeting(List<RaftMessage> told) {
        return told.stream()
                .filter(Hello.class::isInstance)
                .map(Hello.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
