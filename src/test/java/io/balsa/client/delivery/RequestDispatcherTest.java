package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static io.balsa.client.delivery.DispatcherHarness.S2;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Requests without failures: which server gets them, how they are batched, and how many are in flight. */
final class RequestDispatcherTest {
    private final DispatcherHarness dispatcherHarness = DispatcherHarness.withRoom();

    @Test
    void nothingIsSentBeforeAServerSaysThatItLeads() {
        List<Outcome<Applied>> outcomes = dispatcherHarness.submit(1);

        assertThat(dispatcherHarness.asked()).containsExactly(S1, S2);
        assertThat(dispatcherHarness.countFor(S1) + dispatcherHarness.countFor(S2))
                .isZero();

        dispatcherHarness.leads(S2).opensSession(S2, 7);
        dispatcherHarness.applies(dispatcherHarness.getsCommands(S2), 9);

        assertThat(outcomes).singleElement().satisfies(outcome -> assertApplied(outcome, 9));
        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    @Test
    void oneSessionIsOpenedForTheFirstCommandAndServesAll() {
        dispatcherHarness.leads(S1).submit(1, 1);
        dispatcherHarness.opensSession(S1, 7);
        ClientRequest.Submit first = dispatcherHarness.getsCommands(S1);
        dispatcherHarness.applies(first, 1).submit(1);
        ClientRequest.Submit second = dispatcherHarness.getsCommands(S1);

        assertThat(List.of(first.session(), second.session())).containsExactly(7L, 7L);
        assertThat(List.of(first.firstSequence(), second.firstSequence())).containsExactly(1L, 3L);
        assertThat(second.firstUnacknowledged()).isEqualTo(3);
    }

    @Test
    void whatQueuesUpBehindThoseInFlightGoesTogether() {
        dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7).submit(1);
        List<Outcome<Applied>> queued = dispatcherHarness.submit(1, 1, 1);
        assertThat(dispatcherHarness.countFor(S1)).as("two may be in flight").isEqualTo(2);

        dispatcherHarness.applies(dispatcherHarness.getsCommands(S1), 1);
        dispatcherHarness.applies(dispatcherHarness.getsCommands(S1), 2);
        ClientRequest.Submit together = dispatcherHarness.getsCommands(S1);
        assertThat(together.commands()).hasNumberOfRows(3);
        dispatcherHarness.applies(together, 3);

        assertThat(queued).extracting(RequestDispatcherTest::index).containsExactly(3L, 4L, 5L);
    }

    @Test
    void theLowestOpenSequenceIsHeldUntilItsBatchIsAnswered() {
        dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7).submit(1);
        dispatcherHarness.getsCommands(S1);
        dispatcherHarness.applies(dispatcherHarness.getsCommands(S1), 2).submit(1);

        assertThat(dispatcherHarness.getsCommands(S1).firstUnacknowledged()).isEqualTo(1);
    }

    @Test
    void aMessageStaysBelowSixtyKibibytes() {
        dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7);
        dispatcherHarness
                .applies(dispatcherHarness.getsCommands(S1), 1)
                .submit(IntStream.range(0, 20).map(i -> 4096).toArray());

        ClientRequest.Submit batch = dispatcherHarness.getsCommands(S1);
        assertThat(batch.commands()).hasNumberOfRows(14);
        assertThat(dispatcherHarness.getsCommands(S1).commands()).hasNumberOfRows(6);
    }

    @Test
    void aCommandThatIsLargerGoesAloneAndOnTheConnectionForLargeOnes() {
        dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7);
        dispatcherHarness.applies(dispatcherHarness.getsCommands(S1), 1).submit(10, 100_000, 10);

        assertThat(dispatcherHarness.next(S1).way()).isEqualTo("tell");
        DispatcherHarness.Sent large = dispatcherHarness.next(S1);
        assertThat(large.way()).isEqualTo("bulk");
        assertThat(((ClientRequest.Submit) large.message()).commands()).hasNumberOfRows(1);
    }

    @Test
    void noMoreSequencesAreUsedThanTheClusterKeeps() {
        dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7);
        ClientRequest.Submit first = dispatcherHarness.getsCommands(S1);
        dispatcherHarness.submit(new int[150]);

        assertThat(dispatcherHarness.getsCommands(S1).commands()).hasNumberOfRows(99);
        assertThat(dispatcherHarness.countFor(S1)).isZero();

        dispatcherHarness.applies(first, 1);
        ClientRequest.Submit next = dispatcherHarness.getsCommands(S1);
        assertThat(next.commands()).hasNumberOfRows(1);
        assertThat(next.firstUnacknowledged()).isEqualTo(2);
    }

    @Test
    void queriesGoTogetherToTheLeaderWithoutASession() {
        List<Outcome<Applied>> answers = dispatcherHarness.leads(S1).call(Call.Kind.LINEARIZABLE_QUERY, 1, 2);
        ClientRequest.Query query = dispatcherHarness.gets(S1, ClientRequest.Query.class);
        dispatcherHarness.replies(
                new ClientReply.Queried(query.request(), query.consistency(), 5, new byte[][] {{1}, {2}}));

        assertThat(answers).extracting(RequestDispatcherTest::index).containsExactly(5L, 5L);
    }

    @Test
    void staleQueriesGoToAnyServerThatAnswersRatherThanTheLeader() {
        dispatcherHarness.leads(S1).answers(S2).call(Call.Kind.STALE_QUERY, 1);

        assertThat(dispatcherHarness.countFor(S1)).isZero();
        assertThat(dispatcherHarness.gets(S2, ClientRequest.Query.class).queries())
                .hasNumberOfRows(1);
    }

    @Test
    void whatIsAnsweredMakesRoom() {
        dispatcherHarness.leads(S1).submit(10, 20);
        dispatcherHarness.opensSession(S1, 7);
        dispatcherHarness.applies(dispatcherHarness.getsCommands(S1), 1);

        assertThat(dispatcherHarness.released()).isEqualTo(30 + 2 * Call.OVERHEAD);
    }

    @Test
    void closingDistinguishesSentFromUnsentRequests() {
        List<Outcome<Applied>> sent = dispatcherHarness.leads(S1).submit(1);
        dispatcherHarness.opensSession(S1, 7).submit(1);
        List<Outcome<Applied>> queued = dispatcherHarness.submit(1);

        dispatcherHarness.close();

        assertThat(sent).singleElement().isInstanceOf(Outcome.Unknown.class);
        assertThat(queued).singleElement().isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void aSessionOfTheCallerIsUsedAsGiven() {
        List<Outcome<Applied>> outcomes = dispatcherHarness.leads(S1).run(SingleRequest.submit(40, 3, new byte[1]));
        ClientRequest.Submit submit = dispatcherHarness.getsCommands(S1);

        assertThat(List.of(submit.session(), submit.firstSequence(), submit.firstUnacknowledged()))
                .containsExactly(40L, 3L, 0L);
        dispatcherHarness.answers(submit, Status.SETTLED, 0);
        assertThat(outcomes)
                .singleElement()
                .satisfies(outcome -> assertThat(refusal(outcome)).isEqualTo(Outcome.Refusal.SETTLED));
    }

    @Test
    void sessionsAreOpenedAndClosedOnRequest() {
        List<Outcome<Long>> opened = dispatcherHarness.leads(S1).run(SingleRequest.openSession());
        dispatcherHarness.opensSession(S1, 12);
        List<Outcome<Long>> closed = dispatcherHarness.run(SingleRequest.closeSession(12));
        ClientRequest.CloseSession close = dispatcherHarness.gets(S1, ClientRequest.CloseSession.class);
        dispatcherHarness.replies(new ClientReply.SessionClosed(close.request()));

        assertThat(opened).containsExactly(new Outcome.Done<>(12L));
        assertThat(closed).containsExactly(new Outcome.Done<>(12L));
        assertThat(close.session()).isEqualTo(12);
    }

    @Test
    void aSessionMayHaveATimeToLiveOfItsOwn() {
        dispatcherHarness.leads(S1);
        List<Duration> times = List.of(Duration.ofSeconds(2), Duration.ofSeconds(Long.MAX_VALUE));
        times.forEach(time -> dispatcherHarness.run(
                SingleRequest.openSession(Optional.of(time), ClientReply.SessionOpened::session)));
        dispatcherHarness.run(SingleRequest.openSession());

        assertThat(dispatcherHarness.gets(S1, ClientRequest.OpenSession.class).expireAfterMillis())
                .contains(2000L);
        assertThat(dispatcherHarness.gets(S1, ClientRequest.OpenSession.class).expireAfterMillis())
                .contains(Long.MAX_VALUE);
        assertThat(dispatcherHarness.gets(S1, ClientRequest.OpenSession.class).expireAfterMillis())
                .isEmpty();
    }

    @Test
    void anIdleClientDoesNothing() {
        dispatcherHarness.leads(S1).passes(Duration.ofMinutes(1));

        assertThat(dispatcherHarness.countFor(S1)).isZero();
        assertThat(dispatcherHarness.asked()).isEmpty();
    }

    @Test
    void leaseReadsAreRefusedByServersThatOfferNone() {
        List<Outcome<Applied>> answers = dispatcherHarness.leads(S1).call(Call.Kind.LEASE_QUERY, 1);
        dispatcherHarness.rejects(dispatcherHarness.gets(S1, ClientRequest.Query.class), Reason.UNSUPPORTED);

        assertThat(refusal(answers.get(0))).isEqualTo(Outcome.Refusal.UNSUPPORTED);
    }

    /** Otherwise it would find the next leader only after the long interval. */
    @Test
    void whoLooksAwayBecauseAllIsWellLooksAgainWhenTheLeaderIsNone() {
        dispatcherHarness.leads(S1).submit(1);
        assertThat(dispatcherHarness.pace()).isEqualTo(100);
        assertThat(dispatcherHarness.isInHurry()).isFalse();

        dispatcherHarness.rejects(dispatcherHarness.gets(S1, ClientRequest.OpenSession.class), Reason.NOT_LEADER);
        assertThat(dispatcherHarness.isInHurry()).isTrue();
        assertThat(dispatcherHarness.pace()).isEqualTo(20);
        assertThat(dispatcherHarness.isInHurry()).isFalse();
    }

    @Test
    void aReadThatAnybodyMayAnswerDoesNotGoToTheLeader() {
        dispatcherHarness.leads(S1).answers(S2).call(Call.Kind.SHARED_QUERY, 1);

        ClientRequest.Query query = dispatcherHarness.gets(S2, ClientRequest.Query.class);
        assertThat(query.consistency()).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    @Test
    void whatAnotherServerCannotAnswerGoesToTheLeader() {
        dispatcherHarness.leads(S1).answers(S2).call(Call.Kind.SHARED_QUERY, 1);
        dispatcherHarness.rejects(dispatcherHarness.gets(S2, ClientRequest.Query.class), Reason.NOT_LEADER);

        assertThat(dispatcherHarness.gets(S1, ClientRequest.Query.class).queries())
                .hasDimensions(1, 1);
    }

    @Test
    void theStrictestAgeHoldsForAllThatAreAskedTogether() {
        dispatcherHarness.answers(S1);
        dispatcherHarness.asks(Freshness.within(Duration.ofMillis(700)), Freshness.within(Duration.ofMillis(200)));

        ClientRequest.Query query = dispatcherHarness.gets(S1, ClientRequest.Query.class);
        assertThat(query.maxAgeMillis()).isEqualTo(200);
        assertThat(query.consistency()).isEqualTo(Consistency.STALE);
    }

    @Test
    void aStateThatIsTooOldIsSaidToBeSo() {
        dispatcherHarness.answers(S2);
        List<Outcome<Applied>> answers = dispatcherHarness.asks(Freshness.within(Duration.ofMillis(200)));
        dispatcherHarness.replies(new ClientReply.TooOld(
                dispatcherHarness.gets(S2, ClientRequest.Query.class).request(), 734));
        dispatcherHarness.answers(S2).passes(DispatcherHarness.TIMEOUT);

        assertThat(answers).hasSize(1);
        assertThat(((Outcome.Unavailable<?>) answers.get(0)).reason()).contains("734 ms old");
    }

    static void assertApplied(Outcome<Applied> outcome, long index) {
        assertThat(index(outcome)).isEqualTo(index);
    }

    static long index(Outcome<Applied> outcome) {
        return ((Outcome.Done<Applied>) outcome).value().index();
    }

    static Outcome.Refusal refusal(Outcome<?> outcome) {
        return ((Outcome.Refused<?>) outcome).refusal();
    }
}
