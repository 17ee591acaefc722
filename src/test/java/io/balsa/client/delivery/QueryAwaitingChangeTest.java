package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static io.balsa.client.delivery.DispatcherHarness.S2;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Queries that wait at the leader: its silence means nothing for a while, and a new leader gets them for the rest. */
final class QueryAwaitingChangeTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final DispatcherHarness dispatcherHarness = DispatcherHarness.withRoom();
    private List<Outcome<Applied>> outcomes;
    private ClientRequest.Query first;

    @BeforeEach
    void aQueryWaitsAtTheLeader() {
        outcomes = dispatcherHarness.leads(S1).awaits(WAIT);
        first = dispatcherHarness.gets(S1, ClientRequest.Query.class);
        dispatcherHarness.asked();
    }

    @Test
    void theLeaderKnowsHowLongItMayWait() {
        assertThat(first.waitMillis()).contains(WAIT.toMillis());
        assertThat(first.consistency()).isEqualTo(Consistency.LINEARIZABLE);
        aliveFor(WAIT.dividedBy(2));

        dispatcherHarness.replies(new ClientReply.Queried(first.request(), first.consistency(), 5, new byte[][] {{1}}));

        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(5L);
    }

    @Test
    void aLeaderThatAnswersGetsOnlyTheCheckTwiceASecond() {
        for (int i = 0; i < 10; i++) {
            assertThat(dispatcherHarness.pace()).isEqualTo(250);
            assertThat(dispatcherHarness.passes(Duration.ofMillis(500)).asked()).isEmpty();
            assertThat(dispatcherHarness.checks()).hasSize(1);
            dispatcherHarness.answers(S1);
        }
    }

    @Test
    void theOthersAreAskedWhenTheLeaderIsSilentForASecond() {
        dispatcherHarness.passes(Duration.ofMillis(980));
        assertThat(dispatcherHarness.asked()).isEmpty();

        dispatcherHarness.passes(Duration.ofMillis(20));
        assertThat(dispatcherHarness.asked()).contains(S1, S2);
    }

    @Test
    void aLeaderThatDoesNotAnswerThenIsLeftForTheNext() {
        dispatcherHarness.answers(S2).passes(Duration.ofMillis(1500));
        dispatcherHarness.leads(S2);

        ClientRequest.Query second = dispatcherHarness.gets(S2, ClientRequest.Query.class);
        assertThat(second.waitMillis()).as("the rest of the time").contains(WAIT.toMillis() - 1500);
    }

    @Test
    void aNewLeaderWaitsForTheRestOfTheTime() {
        aliveFor(Duration.ofSeconds(10));
        dispatcherHarness.answers(S2).rejects(first, Reason.NOT_LEADER, S2);

        assertThat(dispatcherHarness.gets(S2, ClientRequest.Query.class).waitMillis())
                .contains(20_000L);
    }

    /** The leader has been silent because it had nothing to say. */
    @Test
    void aCommandInBetweenDoesNotMakeTheLeaderSuspect() {
        dispatcherHarness.passes(Duration.ofMillis(140)).submit(1);
        dispatcherHarness.gets(S1, ClientRequest.OpenSession.class);

        dispatcherHarness.passes(Duration.ofMillis(80));
        assertThat(dispatcherHarness.asked()).isEmpty();
        assertThat(dispatcherHarness.countFor(S1)).as("nothing is sent again").isZero();

        dispatcherHarness.passes(Duration.ofMillis(20));
        assertThat(dispatcherHarness.asked()).as("it owes an answer now").contains(S1);
    }

    /** Otherwise a command would notice the failure of the leader late. */
    @Test
    void aCommandShortensTheIntervalOfTheClient() {
        assertThat(dispatcherHarness.pace()).isEqualTo(250);
        assertThat(dispatcherHarness.isInHurry()).isFalse();

        dispatcherHarness.submit(1);

        assertThat(dispatcherHarness.isInHurry()).isTrue();
        assertThat(dispatcherHarness.pace()).isEqualTo(100);
        assertThat(dispatcherHarness.isInHurry()).isFalse();
    }

    @Test
    void ofThousandsOfQueriesOnlyTheOneThatTheLeaderLacksIsRepeated() {
        List<Long> waiting = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            dispatcherHarness.awaits(WAIT);
            waiting.add(dispatcherHarness.gets(S1, ClientRequest.Query.class).request());
        }

        dispatcherHarness.lists(nextCheck(), waiting);

        assertThat(dispatcherHarness.countFor(S1)).isEqualTo(1);
        long second = dispatcherHarness.gets(S1, ClientRequest.Query.class).request();
        dispatcherHarness.replies(new ClientReply.Queried(second, first.consistency(), 5, new byte[][] {{1}}));
        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(5L);
    }

    @Test
    void aListSaysNothingOfAQueryThatWasSentAfterTheQuestion() {
        long check = nextCheck();
        dispatcherHarness.awaits(WAIT);
        dispatcherHarness.next(S1);
        aliveFor(Duration.ofSeconds(1));

        dispatcherHarness.lists(check, List.of(first.request()));

        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    @Test
    void aServerThatKnowsNoListKeepsItsQueries() {
        dispatcherHarness.replies(new ClientReply.Queried(nextCheck(), first.consistency(), 5, new byte[0][]));

        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    /** Its answer may be large, and still on its way. */
    @Test
    void aQueryThatIsMissingAgainAndAgainIsRepeatedLessOften() {
        for (int i = 0; i < 100; i++) {
            aliveFor(Duration.ofMillis(100));
            dispatcherHarness.checks().forEach(check -> dispatcherHarness.lists(check, List.of()));
        }

        assertThat(dispatcherHarness.countFor(S1)).isEqualTo(5);
    }

    private long nextCheck() {
        aliveFor(Duration.ofMillis(500));
        List<Long> checks = dispatcherHarness.checks();
        assertThat(checks).hasSize(1);
        return checks.get(0);
    }

    @Test
    void withoutAListALostAnswerIsAskedForAgainAfterTheWait() {
        aliveFor(WAIT.plusMillis(900));
        assertThat(dispatcherHarness.countFor(S1)).isZero();

        aliveFor(Duration.ofMillis(100));

        assertThat(dispatcherHarness.gets(S1, ClientRequest.Query.class).waitMillis())
                .as("the time is over")
                .contains(0L);
    }

    @Test
    void withoutAnyAnswerTheClientGivesUpAfterItsTimeout() {
        aliveFor(WAIT.plus(DispatcherHarness.TIMEOUT).minusMillis(100));
        assertThat(outcomes).isEmpty();

        aliveFor(Duration.ofMillis(100));

        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unavailable.class);
    }

    @Test
    void waitingQueriesLeaveRoomForOthers() {
        for (int i = 0; i < 20; i++) {
            dispatcherHarness.awaits(WAIT);
            dispatcherHarness.next(S1);
        }
        dispatcherHarness.call(Call.Kind.LINEARIZABLE_QUERY, 1);

        assertThat(dispatcherHarness.countFor(S1)).isEqualTo(1);
    }

    /** A released server keeps its waiting queries when it steps down. */
    @Test
    void aServerThatRefusesTheCheckBecauseItNoLongerLeadsIsLeft() {
        long check = nextCheck();

        dispatcherHarness.replies(new ClientReply.Rejected(check, Reason.NOT_LEADER, Optional.empty()));

        assertThat(dispatcherHarness.asked()).contains(S2);
        assertThat(dispatcherHarness.leads(S2).countFor(S2)).isEqualTo(1);
        assertThat(dispatcherHarness.countFor(S1)).isZero();
    }

    @Test
    void aLeaderThatIsTooBusyForTheCheckKeepsItsQueries() {
        dispatcherHarness.replies(new ClientReply.Rejected(nextCheck(), Reason.BUSY, Optional.empty()));

        assertThat(dispatcherHarness.leads(S1).countFor(S1)).isZero();
    }

    /** Lets time pass while the leader answers probes. */
    private void aliveFor(Duration span) {
        for (long left = span.toMillis(); left > 0; left -= 100) {
            dispatcherHarness.passes(Duration.ofMillis(Math.min(left, 100))).answers(S1);
        }
    }
}
