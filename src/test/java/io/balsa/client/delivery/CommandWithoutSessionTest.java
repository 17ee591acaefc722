package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static io.balsa.client.delivery.DispatcherHarness.S2;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cluster applies every copy of a command without a session, so the client sends none. */
final class CommandWithoutSessionTest {
    private final DispatcherHarness client = DispatcherHarness.withRoom().leads(S1);
    private final List<Outcome<Applied>> outcomes = client.run(SingleRequest.submit(0, 1, new byte[1]));
    private final ClientRequest.Submit first = client.getsCommands(S1);

    @Test
    void aLeaderThatHasPausedGetsNoCopyAndItsAnswerCounts() {
        client.passes(Duration.ofSeconds(3)).leads(S1);
        assertThat(client.countFor(S1)).isZero();

        client.applies(first, 7);
        assertThat(outcomes).extracting(RequestDispatcherTest::index).containsExactly(7L);
    }

    @Test
    void withoutAnAnswerTheOutcomeIsUnknown() {
        for (int i = 0; i < 50; i++) {
            client.passes(Duration.ofMillis(100)).leads(S1);
        }

        assertThat(client.countFor(S1)).isZero();
        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void theNextLeaderDoesNotGetWhatMayBeInItsLog() {
        client.answers(S2).rejects(first, Reason.LEADERSHIP_LOST, S2).passes(Duration.ofMillis(20));

        assertThat(client.countFor(S2)).isZero();
        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void itIsSentAgainWhenItWasCertainlyNotAppliedHoweverLate() {
        client.passes(Duration.ofSeconds(3)).answers(S2).rejects(first, Reason.NOT_LEADER, S2);

        assertThat(client.countFor(S2)).isEqualTo(1);
    }

    @Test
    void aNodeDoesNotRepeatItForAClientOnHttp() {
        client.relays(0, 2);
        client.getsCommands(S1);

        client.passes(Duration.ofSeconds(3)).leads(S1);

        assertThat(client.countFor(S1)).isZero();
    }
}
