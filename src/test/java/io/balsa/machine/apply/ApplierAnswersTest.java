package io.balsa.machine.apply;

import static io.balsa.machine.apply.ApplierHarness.command;
import static io.balsa.machine.apply.ApplierHarness.commands;
import static io.balsa.machine.apply.ApplierHarness.entry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.released.Levels;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** "The leader … responds after entry applied to state machine" (Figure 2): to whom, with what, and when. */
final class ApplierAnswersTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private final ApplierHarness applierHarness = ApplierHarness.of(KIT);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aClientGetsOneAnswerForAllItsCommands() {
        applierHarness.commitFor(4, commands(1, 4), applierHarness.waiting(2, 4, 77));
        ClientReply.Submitted answer = applierHarness.expectReply(ClientReply.Submitted.class);
        assertThat(answer.request()).isEqualTo(77);
        assertThat(answer.statuses()).containsExactly(Status.DONE, Status.DONE, Status.DONE);
        assertThat(answer.indexes()).containsExactly(2, 3, 4);
        assertThat(ApplierHarness.texts(answer.replies())).containsExactly("reply 2", "reply 3", "reply 4");
        applierHarness.client.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aQueryWhoseClientHasGivenUpNeverReachesTheMachine() {
        for (long timeout : new long[] {5000, 5001}) {
            applierHarness.ask(1, queryWithin(timeout));
        }
        applierHarness.clock.set(Duration.ofSeconds(5).toNanos());

        applierHarness.commit(1, commands(1, 1));

        assertThat(applierHarness.expectReply(ClientReply.Rejected.class))
                .isEqualTo(new ClientReply.Rejected(5000, Reason.BUSY, Optional.empty()));
        assertThat(applierHarness.expectReply(ClientReply.Queried.class).request())
                .isEqualTo(5001);
        applierHarness.settled();
        assertThat(applierHarness.queries.count()).isZero();
    }

    /** Returns a query whose request number is its timeout. */
    private ClientRequest.Query queryWithin(long timeoutMillis) {
        return new ClientRequest.Query(
                ApplierHarness.TARGET,
                timeoutMillis,
                applierHarness.client(),
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                new byte[][] {"q".getBytes(UTF_8)},
                Optional.empty(),
                Optional.of(timeoutMillis),
                Optional.of(true));
    }

    @Test
    void clientsAreAnsweredInTheOrderOfTheLog() {
        applierHarness.commitFor(
                5,
                commands(1, 5),
                applierHarness.waiting(1, 1, 1),
                applierHarness.waiting(2, 3, 2),
                applierHarness.waiting(5, 5, 3));
        for (long request = 1; request <= 3; request++) {
            assertThat(applierHarness.expectReply(ClientReply.Submitted.class).request())
                    .isEqualTo(request);
        }
    }

    @Test
    void whoHasAnAnswerFindsTheAppliedIndexAtLeastAsFar() {
        applierHarness.commitFor(3, commands(1, 3), applierHarness.waiting(1, 3, 1));
        long index = applierHarness.expectReply(ClientReply.Submitted.class).indexes()[2];
        assertThat(applierHarness.applied.get()).isGreaterThanOrEqualTo(index);
    }

    @Test
    void aRequestWhoseLastEntryIsCommittedLaterIsAnsweredThen() {
        applierHarness.commitFor(2, commands(1, 2), applierHarness.waiting(1, 4, 5));
        applierHarness.expectApplied(2);
        applierHarness.client.expectNoMessage(Duration.ZERO);
        applierHarness.commit(4, commands(3, 4));
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).indexes())
                .containsExactly(1, 2, 3, 4);
    }

    @Test
    void aRequestWhoseRestAnotherLeaderReplacedHasAnUnknownFate() {
        applierHarness.commitFor(2, commands(1, 2), applierHarness.waiting(1, 4, 5));
        Applier.Waiting next = applierHarness.waiting(new EntryId(4, 2), new EntryId(4, 2), 6);
        applierHarness.commitFor(4, Entries.of(entry(3, 2, new Payload.NoOp()), entry(4, 2, command("x"))), next);
        ClientReply.Rejected lost = applierHarness.expectReply(ClientReply.Rejected.class);
        assertThat(lost.request()).isEqualTo(5);
        assertThat(lost.reason()).isEqualTo(Reason.LEADERSHIP_LOST);
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).request())
                .isEqualTo(6);
    }

    @Test
    void aClientOfAnotherTermAtACommittedIndexIsAViolation() {
        applierHarness.commitFor(1, commands(1, 1), applierHarness.waiting(new EntryId(1, 2), new EntryId(1, 2), 5));
        expectEnd();
    }

    @Test
    void aClientThatComesAfterItsEntryIsAViolation() {
        applierHarness.commit(2, commands(1, 2));
        applierHarness.expectApplied(2);
        applierHarness.commitFor(3, commands(3, 3), applierHarness.waiting(2, 3, 5));
        expectEnd();
    }

    @Test
    void aClientOfANoOpIsAViolation() {
        applierHarness.commitFor(1, Entries.of(entry(1, 1, new Payload.NoOp())), applierHarness.waiting(1, 1, 5));
        expectEnd();
    }

    @Test
    void sessionsAreOpenedAndClosedByTheirEntries() {
        Entries block = Entries.of(
                entry(1, 1, new Payload.OpenSession(8, 8)),
                entry(2, 1, new Payload.Command(1, 1, 1, "a".getBytes(UTF_8))),
                entry(3, 1, new Payload.CloseSession(1)),
                entry(4, 1, new Payload.Command(1, 2, 1, "b".getBytes(UTF_8))));
        applierHarness.commitFor(
                4,
                block,
                applierHarness.waiting(1, 1, 1),
                applierHarness.waiting(2, 2, 2),
                applierHarness.waiting(3, 3, 3),
                applierHarness.waiting(4, 4, 4));
        assertThat(applierHarness.expectReply(ClientReply.SessionOpened.class))
                .isEqualTo(new ClientReply.SessionOpened(1, 1, Optional.empty()));
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.DONE);
        assertThat(applierHarness.expectReply(ClientReply.SessionClosed.class))
                .isEqualTo(new ClientReply.SessionClosed(3));
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.SESSION_EXPIRED);
    }

    @Test
    void aSessionHasTheIdThatItsEntrySays() {
        long id = Payload.OpenSession.id(42);
        Entries block = Entries.of(
                entry(1, 1, new Payload.OpenSession(id, 8, 8, 1000, 1000)),
                entry(2, 1, new Payload.Command(1, 1, 1, "a".getBytes(UTF_8))),
                entry(3, 1, new Payload.Command(id, 1, 1, "b".getBytes(UTF_8))));
        applierHarness.commitFor(
                3,
                block,
                applierHarness.waiting(1, 1, 1),
                applierHarness.waiting(2, 2, 2),
                applierHarness.waiting(3, 3, 3));
        assertThat(applierHarness.expectReply(ClientReply.SessionOpened.class))
                .isEqualTo(new ClientReply.SessionOpened(1, id, Optional.empty()));
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.SESSION_EXPIRED);
        assertThat(applierHarness.expectReply(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.DONE);
    }

    /** The time tells the client also that commands can name a machine. */
    @Test
    void theTimeToLiveOfASessionIsSaidFromTheThirdLevelOn() {
        ApplierHarness named = ApplierHarness.named(KIT);
        Payload open = new Payload.OpenSession(Payload.OpenSession.id(42), 8, 8, 1234, 1000);
        Entries block = Entries.of(entry(1, 1, open), entry(2, 1, atLevel(Levels.THIRD)), entry(3, 1, open));
        named.commitFor(3, block, named.waiting(1, 1, 1), named.waiting(3, 3, 2));

        assertThat(named.expectReply(ClientReply.SessionOpened.class).expireAfterMillis())
                .isEmpty();
        assertThat(named.expectReply(ClientReply.SessionOpened.class).expireAfterMillis())
                .contains(1234L);
        applierHarness.commitFor(3, block, applierHarness.waiting(3, 3, 2));
        assertThat(applierHarness.expectReply(ClientReply.SessionOpened.class).expireAfterMillis())
                .as("a machine without names")
                .isEmpty();
    }

    private static Payload atLevel(int level) {
        return new Payload.Reconfigure(Configuration.of(Map.of(NodeId.of("n1"), "pekko://raft@127.0.0.1:1/user/raft"))
                .atFormatLevel(level));
    }

    @Test
    void aLargeAnswerTakesTheBulkPath() {
        applierHarness.commitFor(3000, commands(1, 3000), applierHarness.waiting(1, 3000, 1));
        assertThat(applierHarness
                        .bulk
                        .expectMessageClass(ClientReply.Submitted.class)
                        .indexes())
                .hasSize(3000);
        applierHarness.client.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aQueryWaitsForItsReadIndex() {
        applierHarness.ask(2, 1, "q");
        applierHarness.commit(1, commands(1, 1));
        applierHarness.expectApplied(1);
        applierHarness.client.expectNoMessage(Duration.ZERO);
        applierHarness.commit(3, commands(2, 3));
        ClientReply.Queried answer = applierHarness.expectReply(ClientReply.Queried.class);
        assertThat(answer.appliedIndex()).isGreaterThanOrEqualTo(2);
        assertThat(answer.request()).isEqualTo(1);
    }

    @Test
    void aQueryIsNotAnsweredFromAnEarlierState() {
        applierHarness.commit(1, commands(1, 1));
        applierHarness.ask(2, 1, "q");
        applierHarness.commit(2, commands(2, 2));

        assertThat(applierHarness.expectReply(ClientReply.Queried.class).appliedIndex())
                .isEqualTo(2);
    }

    @Test
    void aQueryOfOldEnoughAStateIsAnsweredAtOnceAndTogether() {
        applierHarness.commit(2, commands(1, 2));
        applierHarness.ask(0, 1, "x", "y");
        ClientReply.Queried answer = applierHarness.expectReply(ClientReply.Queried.class);
        assertThat(ApplierHarness.texts(answer.answers())).containsExactly("x2", "y2");
        assertThat(answer.appliedIndex()).isEqualTo(2);
    }

    @Test
    void earlyQueriesAreServedByTheirReadIndexNotTheirArrival() {
        applierHarness.ask(3, 3, "q");
        applierHarness.ask(1, 1, "q");
        applierHarness.ask(2, 2, "q");
        for (long index = 1; index <= 3; index++) {
            applierHarness.commit(index, commands(index, index));
            assertThat(applierHarness.expectReply(ClientReply.Queried.class).request())
                    .isEqualTo(index);
        }
    }

    @Test
    void onlyTheQueryThatFailsIsRefused() {
        applierHarness.ask(0, 1, "fine", "throw");
        assertThat(applierHarness.expectReply(ClientReply.Rejected.class).reason())
                .isEqualTo(Reason.REFUSED);
        applierHarness.ask(0, 2, "overflow");
        assertThat(applierHarness.expectReply(ClientReply.Rejected.class).reason())
                .isEqualTo(Reason.REFUSED);
        applierHarness.commit(1, commands(1, 1));
        applierHarness.expectApplied(1);
    }

    private void expectEnd() {
        TestProbe<Void> watcher = KIT.createTestProbe();
        watcher.expectTerminated(applierHarness.applier);
        applierHarness.client.expectNoMessage(Duration.ZERO);
    }
}
