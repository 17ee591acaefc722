package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The reason for a failure, when a node has given its own. */
final class RelayedReasonTest {
    private final DispatcherHarness client = DispatcherHarness.withRoom().leads(S1);

    @Test
    void aMissingLeaderIsNamedOnce() {
        client.awaits(Duration.ofSeconds(1));
        client.awaits(Duration.ofSeconds(1));
        ClientRequest first = client.next(S1).message();
        ClientRequest second = client.next(S1).message();

        client.rejects(first, Reason.NOT_LEADER).failsToRelay(second, "no leader is known");

        assertThat(client.reason()).isEqualTo("no leader is known");
    }

    @Test
    void aSlowLeaderIsNamedOnce() {
        client.submit(1);

        client.failsToRelay(client.next(S1).message(), "the leader s2 did not confirm in time");

        assertThat(client.reason()).isEqualTo("the leader s2 did not confirm in time");
    }
}
