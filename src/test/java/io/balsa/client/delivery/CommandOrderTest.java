package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A later command never gets a lower sequence or an earlier session. The size of a command is its name. */
final class CommandOrderTest {
    private static final int LARGE = 70_000;

    private final DispatcherHarness client = DispatcherHarness.withRoom();
    private List<Outcome<Applied>> outcomes;
    private ClientRequest.Submit first;

    @BeforeEach
    void twoCommandsAreInFlight() {
        outcomes = client.leads(S1).submit(1, 2);
        first = client.opensSession(S1, 7).getsCommands(S1);
    }

    @Test
    void aNewSessionGetsNoCommandUntilAllOfTheExpiredOneHaveReturned() {
        client.submit(3);
        ClientRequest.Submit second = client.getsCommands(S1);
        client.submit(4);

        client.answers(second, Status.SESSION_EXPIRED, 7).opensSession(S1, 8);
        assertThat(client.countFor(S1)).isZero();

        client.answers(first, Status.SESSION_EXPIRED, 5);
        assertThat(sizes(client.getsCommands(S1))).containsExactly(1, 2, 3, 4);
    }

    @Test
    void commandsOfAnExpiredSessionReturnToTheirPlaces() {
        client.submit(3);
        ClientRequest.Submit second = client.getsCommands(S1);

        client.answers(first, Status.SESSION_EXPIRED, 5).answers(second, Status.SESSION_EXPIRED, 7);

        assertThat(sizes(client.opensSession(S1, 8).getsCommands(S1))).containsExactly(1, 2, 3);
    }

    @Test
    void commandsBeyondTheWindowKeepTheirSequences() {
        client.submit(3);
        client.getsCommands(S1);

        Status[] statuses = {Status.DONE, Status.BEYOND_WINDOW};
        client.replies(new ClientReply.Submitted(first.request(), statuses, new long[] {5, 6}, new byte[2][0]));
        ClientRequest.Submit rest = client.getsCommands(S1);

        assertThat(sizes(rest)).containsExactly(2);
        assertThat(rest.firstSequence()).isEqualTo(2).isEqualTo(rest.firstUnacknowledged());
        client.applies(rest, 8);
        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(5L, 8L);
        assertThat(client.released()).isEqualTo(3 + 2 * Call.OVERHEAD);
    }

    @Test
    void commandsBeyondTheWindowAreNotRepeatedForeverWhileAnEarlierAnswerIsMissing() {
        client.submit(3);
        int attempts = 0;
        while (client.countFor(S1) > 0 && ++attempts < 100) {
            client.answers(client.getsCommands(S1), Status.BEYOND_WINDOW, 7);
        }
        assertThat(attempts).isLessThan(10);

        assertThat(sizes(client.applies(first, 5).getsCommands(S1))).containsExactly(3);
    }

    @Test
    void thePartsOfABatchGoBeforeLaterBatches() {
        client.submit(3);
        client.rejects(client.getsCommands(S1), Reason.BUSY).rejects(first, Reason.TOO_LARGE);
        client.passes(Duration.ofMillis(60));

        assertThat(Stream.generate(() -> client.getsCommands(S1)).limit(3))
                .extracting(ClientRequest.Submit::firstSequence)
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void theWindowShrinksOnlyToThatOfTheCluster() {
        client.applies(first, 5).submit(new int[100]);
        for (int left = 100; left > 0; left -= 10) {
            Status[] statuses = new Status[left];
            Arrays.setAll(statuses, i -> i < 10 ? Status.DONE : Status.BEYOND_WINDOW);
            long request = client.getsCommands(S1).request();
            client.replies(new ClientReply.Submitted(request, statuses, new long[left], new byte[left][0]));
        }

        client.submit(new int[100]);

        assertThat(client.getsCommands(S1).commands()).hasNumberOfRows(6);
    }

    @Test
    void aCommandBehindOthersOfItsCallerGoesBackToThatCaller() {
        List<Outcome<ClientReply>> relayed = client.relays(8, 2);
        ClientRequest.Submit ofHttp = client.getsCommands(S1);
        List<Outcome<Applied>> kept = client.run(SingleRequest.submit(9, 2, 1, new byte[1]));

        client.rejects(client.getsCommands(S1), Reason.BUSY).rejects(ofHttp, Reason.BUSY);

        assertThat(relayed).singleElement().isInstanceOf(Outcome.Unavailable.class);
        assertThat(kept).singleElement().isInstanceOf(Outcome.Unavailable.class);
        assertThat(client.passes(Duration.ofMillis(60)).countFor(S1)).isZero();
    }

    @Test
    void aRefusalStaysCertainAfterAnEarlierOne() {
        List<Outcome<Applied>> refused = client.applies(first, 5).submit(LARGE, LARGE);

        client.rejects(client.getsCommands(S1), Reason.TOO_LARGE).rejects(client.getsCommands(S1), Reason.TOO_LARGE);

        assertThat(refused).hasSize(2).allMatch(Outcome.Refused.class::isInstance);
    }

    @Test
    void aSmallCommandWaitsForALargeOneThatItWouldOvertake() {
        client.applies(first, 5).submit(LARGE, LARGE + 1, 3);
        ClientRequest.Submit large = client.getsCommands(S1);
        ClientRequest.Submit larger = client.getsCommands(S1);

        assertThat(client.applies(large, 7).countFor(S1)).isZero();
        assertThat(sizes(client.applies(larger, 8).getsCommands(S1))).containsExactly(3);
    }

    @Test
    void soDoTheCommandsOfACallersSessionButNotThoseOfAnother() {
        client.applies(first, 5).run(SingleRequest.submit(9, 1, 1, new byte[LARGE]));
        ClientRequest.Submit large = client.getsCommands(S1);
        client.relays(9, 2);
        client.run(SingleRequest.submit(9, 3, 1, new byte[LARGE]));
        client.run(SingleRequest.submit(9, 4, 1, new byte[1]));
        client.relays(8, 2);

        assertThat(client.getsCommands(S1).session()).isEqualTo(8);
        assertThat(client.countFor(S1)).isZero();

        assertThat(client.applies(large, 7).countFor(S1)).isEqualTo(2);
        assertThat(Stream.generate(() -> client.getsCommands(S1)).limit(2))
                .extracting(ClientRequest.Submit::firstSequence)
                .containsExactly(2L, 3L);
    }

    @Test
    void aSessionIsUsedUntilItIsClosedIfACommandOfItMayStillArrive() {
        client.passes(DispatcherHarness.TIMEOUT);
        assertThat(outcomes).hasSize(2).allMatch(Outcome.Unknown.class::isInstance);
        while (client.countFor(S1) > 0) {
            client.next(S1);
        }

        assertThat(client.releaseSession()).hasValue(7);
        client.leads(S1).submit(3);

        assertThat(client.getsCommands(S1))
                .extracting(ClientRequest.Submit::session, ClientRequest.Submit::firstUnacknowledged)
                .containsExactly(7L, 3L);
    }

    private static List<Integer> sizes(ClientRequest.Submit submit) {
        return Arrays.stream(submit.commands()).map(command -> command.length).toList();
    }
}
