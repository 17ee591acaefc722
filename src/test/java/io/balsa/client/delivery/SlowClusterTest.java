package io.balsa.client.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client whose leader takes two seconds for each answer. */
final class SlowClusterTest {
    private static final String LEADER = DispatcherHarness.S1;
    private static final Duration ROUND_TRIP = Duration.ofSeconds(2);

    private final DispatcherHarness client = DispatcherHarness.withRoom();

    @BeforeEach
    void theClientHasSeenOneAnswer() {
        client.leads(LEADER).run(SingleRequest.openSession());
        client.passes(ROUND_TRIP).opensSession(LEADER, 7).leads(LEADER);
    }

    @Test
    void itKeepsTheLeaderAndSendsNoCopy() {
        List<Outcome<Applied>> outcomes = client.run(SingleRequest.submit(7, 1, MachineAddress.renewal()));
        ClientRequest.Submit first = client.getsCommands(LEADER);
        client.passes(ROUND_TRIP);

        client.run(SingleRequest.submit(7, 2, new byte[1]));
        assertThat(client.countFor(LEADER)).isEqualTo(1);
        assertThat(client.getsCommands(LEADER).firstSequence()).isEqualTo(2);
        client.applies(first, 5);
        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
    }

    @Test
    void itStillFollowsANewLeaderAtOnce() {
        client.run(SingleRequest.submit(7, 1, MachineAddress.renewal()));
        client.asked();

        assertThat(client.passes(Duration.ofMillis(100)).asked()).contains(DispatcherHarness.S2);
        assertThat(client.leads(DispatcherHarness.S2).countFor(DispatcherHarness.S2))
                .isEqualTo(1);
    }
}
