package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static io.balsa.client.delivery.DispatcherHarness.S2;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Requests under failures: every repetition has the same sequences, and every reported outcome is true (decisions 18
 * and 19).
 */
final class DispatcherFaultsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final DispatcherHarness dispatcherHarness = DispatcherHarness.withRoom();
    private List<Outcome<Applied>> outcomes;
    private ClientRequest.Submit first;

    @BeforeEach
    void twoCommandsAreSentToTheLeader() {
        outcomes = dispatcherHarness.leads(S1).submit(1, 1);
        dispatcherHarness.opensSession(S1, 7);
        first = dispatcherHarness.getsCommands(S1);
    }

    @Test
    void aServerThatDoesNotLeadNamesTheOneThatDoes() {
        dispatcherHarness.answers(S2).rejects(first, Reason.NOT_LEADER, S2);
        ClientRequest.Submit second = dispatcherHarness.getsCommands(S2);

        assertSameCommands(second);
        assertThat(second.request()).as("of every attempt").isNotEqualTo(first.request());
        dispatcherHarness.applies(second, 4);
        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(4L, 5L);
    }

    @Test
    void aNamedLeaderThatDoesNotAnswerIsAskedFirst() {
        dispatcherHarness.asked();
        dispatcherHarness.rejects(first, Reason.NOT_LEADER, S2);

        assertThat(dispatcherHarness.countFor(S2)).isZero();
        assertThat(dispatcherHarness.asked()).contains(S2);
    }

    @Test
    void twoServersThatNameEachOtherAreNotFollowedForEver() {
        dispatcherHarness.answers(S2);
        ClientRequest.Submit last = first;
        for (String other : List.of(S2, S1, S2)) {
            dispatcherHarness.rejects(last, Reason.NOT_LEADER, other);
            last = dispatcherHarness.getsCommands(other);
        }
        dispatcherHarness.rejects(last, Reason.NOT_LEADER, S1);

        assertThat(dispatcherHarness.countFor(S1)).isZero();
        assertThat(dispatcherHarness.asked()).containsExactly(S1, S2);
    }

    /**
     * The first server may have had a higher limit before it failed, and another may commit the command from its log.
     */
    @Test
    void aCommandSentBeforeIsNotRefusedBecauseAnotherServerFindsItTooLarge() {
        List<Outcome<Applied>> single = dispatcherHarness.submit(1);
        dispatcherHarness.getsCommands(S1);
        dispatcherHarness.passes(Duration.ofMillis(600));
        dispatcherHarness.leads(S2);
        dispatcherHarness.rejects(dispatcherHarness.getsCommands(S2), Reason.NOT_LEADER);
        ClientRequest.Submit again = dispatcherHarness.leads(S2).getsCommands(S2);
        while (again.commands().length != 1) {
            again = dispatcherHarness.getsCommands(S2);
        }

        dispatcherHarness.rejects(again, Reason.TOO_LARGE);

        assertThat(single).singleElement().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void staleReadsGoOnWhileOthersWaitForALeader() {
        for (int i = 0; i < 3; i++) {
            dispatcherHarness.call(Call.Kind.LINEARIZABLE_QUERY, 1);
        }
        dispatcherHarness.passes(Duration.ofMillis(600));
        while (dispatcherHarness.countFor(S2) > 0) {
            dispatcherHarness.next(S2);
        }

        dispatcherHarness.answers(S2).call(Call.Kind.STALE_QUERY, 1);

        assertThat(dispatcherHarness.countFor(S2)).isEqualTo(1);
    }

    @Test
    void aLeaderThatFallsSilentIsLeftForTheNextWithTheSameSequences() {
        dispatcherHarness.passes(Duration.ofMillis(90));
        assertThat(dispatcherHarness.asked()).as("it may just be slow").isEmpty();
        dispatcherHarness.passes(Duration.ofMillis(20));
        assertThat(dispatcherHarness.asked())
                .as("it, and those that may lead by now")
                .contains(S1, S2);

        dispatcherHarness.leads(S2);
        ClientRequest.Submit second = dispatcherHarness.getsCommands(S2);
        assertSameCommands(second);
        dispatcherHarness.applies(second, 4);
        dispatcherHarness.applies(first, 4);

        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(4L, 5L);
    }

    @Test
    void whenOneThatDoesNotLeadFallsSilentTheOthersAreLeftAlone() {
        dispatcherHarness.applies(first, 4);
        dispatcherHarness.answers(S2).call(Call.Kind.STALE_QUERY, 1);
        assertThat(dispatcherHarness.countFor(S2)).isEqualTo(1);

        dispatcherHarness.passes(Duration.ofMillis(110));

        assertThat(dispatcherHarness.asked()).containsOnly(S2);
    }

    @Test
    void aBatchThatWasLostIsSentAgainToALeaderThatSpeaks() {
        for (int i = 0; i < 10; i++) {
            dispatcherHarness.passes(Duration.ofMillis(100)).answers(S1);
        }

        assertSameCommands(dispatcherHarness.getsCommands(S1));
        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    @Test
    void aLateAnswerToAnEarlierAttemptCounts() {
        dispatcherHarness.passes(Duration.ofMillis(600)).leads(S2);
        assertSameCommands(dispatcherHarness.getsCommands(S2));

        dispatcherHarness.applies(first, 3);

        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(3L, 4L);
    }

    @Test
    void aBusyLeaderIsGivenTime() {
        dispatcherHarness.rejects(first, Reason.BUSY);
        assertThat(dispatcherHarness.countFor(S1)).isZero();

        dispatcherHarness.passes(Duration.ofMillis(50));

        assertSameCommands(dispatcherHarness.getsCommands(S1));
    }

    @Test
    void ifAllAttemptsWereTurnedAwayNothingWasDone() {
        dispatcherHarness.rejects(first, Reason.NOT_LEADER).passes(DispatcherHarness.TIMEOUT);

        assertThat(outcomes)
                .hasSize(2)
                .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unavailable.class));
    }

    @Test
    void ifAnAttemptWasNotAnsweredTheOutcomeIsUnknown() {
        dispatcherHarness.passes(DispatcherHarness.TIMEOUT);

        assertThat(outcomes)
                .hasSize(2)
                .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
    }

    @Test
    void aLeaderDeposedWithTheCommandInItsLogLeavesItsFateOpen() {
        dispatcherHarness.rejects(first, Reason.LEADERSHIP_LOST).leads(S2);
        dispatcherHarness
                .rejects(dispatcherHarness.getsCommands(S2), Reason.NOT_LEADER)
                .passes(DispatcherHarness.TIMEOUT);

        assertThat(outcomes)
                .hasSize(2)
                .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
    }

    @Test
    void commandsThatWereNeverSentAreUnavailable() {
        dispatcherHarness.submit(1);
        List<Outcome<Applied>> queued = dispatcherHarness.submit(1);
        dispatcherHarness.passes(DispatcherHarness.TIMEOUT);

        assertThat(queued).singleElement().isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void commandsOfAnExpiredSessionThatWereSentOnceGoOnUnderANewOne() {
        dispatcherHarness.answers(first, Status.SESSION_EXPIRED, 5).opensSession(S1, 8);
        ClientRequest.Submit second = dispatcherHarness.getsCommands(S1);

        assertThat(second.session()).isEqualTo(8);
        assertThat(second.commands()).hasNumberOfRows(2);
        dispatcherHarness.applies(second, 9);
        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(9L, 10L);
        assertThat(dispatcherHarness.released()).isEqualTo(2 + 2 * Call.OVERHEAD);
    }

    @Test
    void commandsOfAnExpiredSessionThatMayHaveBeenAppliedAreUnknown() {
        dispatcherHarness.passes(Duration.ofMillis(600)).leads(S2);
        dispatcherHarness.answers(dispatcherHarness.getsCommands(S2), Status.SESSION_EXPIRED, 5);

        assertThat(outcomes)
                .hasSize(2)
                .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
        assertThat(dispatcherHarness.countFor(S2)).as("nothing is sent again").isZero();
    }

    @Test
    void aWindowSmallerThanThoughtIsRespected() {
        dispatcherHarness.answers(first, Status.BEYOND_WINDOW, 5);
        assertThat(dispatcherHarness.getsCommands(S1).commands()).hasNumberOfRows(2);
        dispatcherHarness.submit(new int[150]);

        assertThat(dispatcherHarness.getsCommands(S1).commands()).hasNumberOfRows(48);
    }

    @Test
    void ofABatchThatIsTooLargeOnlyTheGuiltyAreRefused() {
        dispatcherHarness.rejects(first, Reason.TOO_LARGE);
        ClientRequest.Submit one = dispatcherHarness.getsCommands(S1);
        ClientRequest.Submit two = dispatcherHarness.getsCommands(S1);
        assertThat(List.of(one.firstSequence(), two.firstSequence())).containsExactly(1L, 2L);

        dispatcherHarness.rejects(one, Reason.TOO_LARGE).applies(two, 3);

        assertThat(RequestDispatcherTest.refusal(outcomes.get(0))).isEqualTo(Outcome.Refusal.TOO_LARGE);
        RequestDispatcherTest.assertApplied(outcomes.get(1), 3);
    }

    @Test
    void queriesWhoseAnswersMayNotFitIntoOneMessageAreAskedOneByOne() {
        dispatcherHarness.applies(first, 1);
        dispatcherHarness.answers(S2).call(Call.Kind.STALE_QUERY, 1, 1);
        dispatcherHarness.gets(S2, ClientRequest.Query.class);
        for (int i = 0; i < 10; i++) {
            dispatcherHarness.passes(Duration.ofMillis(100)).answers(S2);
        }

        assertThat(dispatcherHarness.gets(S2, ClientRequest.Query.class).queries())
                .hasNumberOfRows(1);
        assertThat(dispatcherHarness.gets(S2, ClientRequest.Query.class).queries())
                .hasNumberOfRows(1);
    }

    @Test
    void aQueryNeverHasAnUnknownOutcome() {
        List<Outcome<Applied>> answers = dispatcherHarness.call(Call.Kind.LINEARIZABLE_QUERY, 1);
        dispatcherHarness.passes(DispatcherHarness.TIMEOUT);

        assertThat(answers).singleElement().isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void aServerOfAnotherClusterIsNotAskedAgain() {
        dispatcherHarness.rejects(first, Reason.FOREIGN, S1);
        assertThat(dispatcherHarness.countFor(S1)).isZero();

        dispatcherHarness.passes(SECOND);

        assertThat(dispatcherHarness.countFor(S1)).isZero();
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aDuplicateAnswerIsIgnored() {
        dispatcherHarness.applies(first, 4).applies(first, 4);

        assertThat(outcomes).hasSize(2);
    }

    @Test
    void anAnswerThatDoesNotFitTheQuestionIsNoAnswer() {
        dispatcherHarness
                .replies(new ClientReply.SessionClosed(first.request()))
                .passes(DispatcherHarness.TIMEOUT);

        assertThat(outcomes)
                .hasSize(2)
                .allSatisfy(outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
    }

    private void assertSameCommands(ClientRequest.Submit again) {
        assertThat(List.of(again.session(), again.firstSequence())).containsExactly(7L, 1L);
        assertThat(again.commands()).hasNumberOfRows(2);
    }
}
