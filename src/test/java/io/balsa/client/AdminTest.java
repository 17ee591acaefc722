package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ClusterStatus.Member;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.EntryId;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Transferred;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whom {@link Admin} asks, and what it makes of the answers. An actor plays the client; node n3 is silent. */
final class AdminTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Queue<String> asked = new ConcurrentLinkedQueue<>();
    private final Queue<Outcome<AdminReply>> answers = new ConcurrentLinkedQueue<>();
    private volatile Optional<String> leader = Optional.of("n2");
    private volatile Optional<String> nextLeader = Optional.of("n1");
    private volatile Optional<Transferred.Refusal> transferRefusal = Optional.empty();
    private volatile long term = 4;
    private volatile boolean deniesStatusAfterTransfer;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theStatusHasMembersThatTheClientDidNotKnowAndThoseThatAreSilent() {
        assertThat(admin(LIMIT).status())
                .succeedsWithin(LIMIT)
                .isEqualTo(new ClusterStatus(
                        4,
                        Optional.of("n2"),
                        List.of(
                                new Member("n1", address("n1"), true, OptionalLong.of(9), List.of(), List.of()),
                                new Member("n2", address("n2"), true, OptionalLong.of(9), List.of(), List.of()),
                                new Member("n3", address("n3"), false, OptionalLong.empty(), List.of(), List.of()))));
    }

    @Test
    void aChangeGoesToTheLeaderAndWaitsUntilItIsReady() {
        answers.add(changed(Optional.of(MembersChanged.Refusal.NOT_READY)));
        answers.add(changed(Optional.empty()));

        assertThat(admin(LIMIT).promote("n3")).succeedsWithin(LIMIT);
        assertThat(asked).containsExactly(address("n2"), address("n2"));
    }

    @Test
    void withoutALeaderNothingIsSent() {
        leader = Optional.empty();

        assertFails(admin(Duration.ofMillis(1)).remove("n3"), "UnavailableException");
        assertThat(asked).isEmpty();
    }

    @Test
    void aLeaderThatDoesNotAnswerMayHaveMadeTheChange() {
        answers.add(new Outcome.Unavailable<>("n2 does not answer"));

        assertFails(admin(LIMIT).remove("n3"), "OutcomeUnknownException");
    }

    @Test
    void aPromotionWithoutAnAnswerBlamesTheNewMember() {
        answers.add(new Outcome.Unavailable<>("n2 does not answer"));

        assertThat(admin(LIMIT).promote("n3"))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OutcomeUnknownException.class)
                .withMessageContaining("start n3");
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER, OutcomeUnknownException",
        "LEADERSHIP_LOST, OutcomeUnknownException",
        "NOT_CAUGHT_UP, UnavailableException",
        "UNDER_WAY, UnavailableException",
        "NO_QUORUM, UnavailableException",
        "NOT_A_MEMBER, RefusedException",
        "SENSELESS, RefusedException"
    })
    void aRefusalSaysWhetherRepeatingHelps(MembersChanged.Refusal refusal, String exception) {
        answers.add(changed(Optional.of(refusal)));

        assertFails(admin(LIMIT).demote("n1"), exception);
    }

    @Test
    void aMemberThatIsGoneMayHaveBeenRemovedByThisRequest() {
        answers.add(changed(Optional.of(MembersChanged.Refusal.NOT_A_MEMBER)));
        answers.add(changed(Optional.of(MembersChanged.Refusal.NOT_A_MEMBER)));

        assertFails(admin(LIMIT).remove("n3"), "OutcomeUnknownException");
        assertFails(admin(LIMIT).remove("n9"), "RefusedException");
    }

    @Test
    void aTransferEndsWhenTheMemberLeads() {
        assertThat(admin(LIMIT).transferLeadership("n1")).succeedsWithin(LIMIT);
        assertThat(asked).containsExactly(address("n2"));
    }

    @Test
    void aTransferAfterWhichNoneLeadsIsNotReportedAsUndone() {
        nextLeader = Optional.empty();

        assertFails(admin(Duration.ofMillis(1)).transferLeadership("n1"), "OutcomeUnknownException");
    }

    @Test
    void aTransferAfterWhichAnotherLeadsFails() {
        nextLeader = Optional.of("n2");

        assertFails(admin(LIMIT).transferLeadership("n1"), "OutcomeUnknownException");
    }

    @Test
    void aLearnerCannotLead() {
        transferRefusal = Optional.of(Transferred.Refusal.NOT_A_VOTER);

        assertFails(admin(LIMIT).transferLeadership("n3"), "RefusedException");
    }

    @Test
    void aSnapshotIsAskedOfTheNamedMember() {
        answers.add(new Outcome.Done<>(new AdminReply.SnapshotTaken(1, new EntryId(9, 4), Optional.empty())));

        assertThat(admin(LIMIT).snapshot("n1")).succeedsWithin(LIMIT).isEqualTo(9L);
        assertFails(admin(LIMIT).snapshot("n9"), "RefusedException");
        assertThat(asked).containsExactly(address("n1"));
    }

    @Test
    void aTransferIsNotRefusedBecauseTheQuestionForItsResultIs() {
        deniesStatusAfterTransfer = true;

        assertFails(admin(LIMIT).transferLeadership("n1"), "OutcomeUnknownException");
    }

    @Test
    void aSingleNodeThatWasSentAChangeAndIsSilentLeavesItUnknown() {
        answers.add(new Outcome.Unknown<>("n1 has not answered"));

        assertFails(admin(LIMIT).nodes().snapshot(address("n1")), "OutcomeUnknownException");
    }

    private static void assertFails(CompletionStage<?> stage, String exception) {
        assertThat(stage)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .extracting(cause -> cause.getClass().getSimpleName())
                .isEqualTo(exception);
    }

    private static Outcome<AdminReply> changed(Optional<MembersChanged.Refusal> refusal) {
        return new Outcome.Done<>(new MembersChanged(1, 7, refusal));
    }

    private Admin admin(Duration timeout) {
        ClientSettings settings = new ClientSettings(timeout, 8, 1 << 20, 1 << 20, 100, false);
        ActorRef<RaftClient.Command> client = KIT.spawn(Behaviors.receiveMessage(message -> {
            receive(message);
            return Behaviors.same();
        }));
        return ActorTransport.connection(client, new RequestQueue(settings, System::nanoTime))
                .runtime()
                .forProgram()
                .admin();
    }

    private void receive(RaftClient.Command message) {
        if (message instanceof RaftClient.ListServers request) {
            request.answer().accept(new Outcome.Done<>(List.of(address("n1"))));
        } else if (message instanceof RaftClient.Ask request) {
            request.answer().accept(answer(request.address(), request.question()));
        }
    }

    private Outcome<AdminReply> answer(String address, AdminQuestion question) {
        if (question == AdminQuestion.Plain.STATUS) {
            return status(address);
        }
        asked.add(address);
        if (question instanceof AdminQuestion.Transfer) {
            leader = nextLeader;
            term = 5;
            return new Outcome.Done<>(new Transferred(1, 4, transferRefusal));
        }
        return answers.remove();
    }

    private Outcome<AdminReply> status(String address) {
        if (deniesStatusAfterTransfer && !asked.isEmpty()) {
            return new Outcome.Refused<>(Outcome.Refusal.DENIED, "the token is no longer accepted");
        }
        if (address.equals(address("n3"))) {
            return new Outcome.Unavailable<>("n3 does not answer");
        }
        return answerOf(address.equals(address("n1")) ? "n1" : "n2");
    }

    private Outcome<AdminReply> answerOf(String node) {
        String role = leader.equals(Optional.of(node)) ? "Leader" : "Follower";
        List<Peer> peers = Stream.of("n3", "n2", "n1")
                .map(id -> new Peer(id, address(id), !id.equals("n3"), false, 0, 0, 0, 0, "connected"))
                .toList();
        EntryId last = new EntryId(9, 4);
        return new Outcome.Done<>(new AdminReply.Status(
                1,
                "test",
                "main",
                node,
                role,
                term,
                leader,
                leader,
                true,
                last,
                last,
                9,
                9,
                1,
                0,
                "",
                peers,
                Optional.empty(),
                Optional.empty()));
    }

    private static String address(String node) {
        return "pekko://raft@" + node + ":1/user/raft";
    }
}
