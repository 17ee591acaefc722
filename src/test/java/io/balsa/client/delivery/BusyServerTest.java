package io.balsa.client.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client adds no load to a server that has become slow, and still leaves one that has failed. */
final class BusyServerTest {
    private static final String LEADER = DispatcherHarness.S1;

    private final DispatcherHarness client = DispatcherHarness.withRoom();

    @BeforeEach
    void theLeaderTakesLongToOpenASession() {
        client.leads(LEADER).submit(1);
        client.passes(Duration.ofMillis(400)).opensSession(LEADER, 7).asked();
    }

    @Test
    void itIsProbedOnlyAfterTwiceThatTime() {
        assertThat(client.passes(Duration.ofMillis(880)).asked()).isEmpty();
        assertThat(client.countFor(LEADER)).isEqualTo(1);

        assertThat(client.passes(Duration.ofMillis(20)).asked()).contains(LEADER, DispatcherHarness.S2);
    }

    @Test
    void aRenewalGetsNoAllowance() {
        client.run(SingleRequest.submit(8, 1, new byte[1]));

        assertThat(client.passes(Duration.ofMillis(100)).asked()).contains(LEADER);
    }

    /** Otherwise each request to nodes that are short of CPU would be followed by probes of all of them. */
    @ParameterizedTest
    @CsvSource({"150, 400", "900, 600"})
    void aRenewalIsAllowedTheDelayThatProbesHave(int probeMillis, int probedAfter) {
        client.tookForAProbe(LEADER, Duration.ofMillis(probeMillis)).run(SingleRequest.submit(8, 1, new byte[1]));

        assertThat(client.passes(Duration.ofMillis(probedAfter - 20)).asked()).isEmpty();
        assertThat(client.passes(Duration.ofMillis(20)).asked()).contains(LEADER, DispatcherHarness.S2);
    }

    @Test
    void quickAnswersEndTheAllowance() {
        for (int index = 1; index <= 6; index++) {
            client.applies(client.getsCommands(LEADER), index).submit(1);
        }

        assertThat(client.passes(Duration.ofMillis(120)).asked()).contains(LEADER);
    }
}
