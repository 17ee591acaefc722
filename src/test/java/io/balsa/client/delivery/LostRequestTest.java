package io.balsa.client.delivery;

import static io.balsa.client.delivery.DispatcherHarness.S1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How soon the client repeats a request that is lost, while the leader answers everything else. */
final class LostRequestTest {
    private final DispatcherHarness harness = DispatcherHarness.withRoom().leads(S1);

    /** An election causes several rejections in a few milliseconds. They say nothing about the network. */
    @Test
    void earlierRejectionsDoNotDelayTheRepetition() {
        harness.run(SingleRequest.openSession());
        for (int attempt = 0; attempt < 3; attempt++) {
            harness.rejects(harness.gets(S1, ClientRequest.OpenSession.class), Reason.NOT_LEADER)
                    .leads(S1);
        }
        harness.gets(S1, ClientRequest.OpenSession.class);

        aliveFor(1000);

        assertThat(harness.countFor(S1)).isEqualTo(1);
    }

    @Test
    void eachLossDoublesTheTime() {
        harness.run(SingleRequest.openSession());

        aliveFor(2900);
        assertThat(harness.countFor(S1)).isEqualTo(2);

        aliveFor(100);
        assertThat(harness.countFor(S1)).isEqualTo(3);
    }

    private void aliveFor(long millis) {
        for (long left = millis; left > 0; left -= 100) {
            harness.passes(Duration.ofMillis(100)).answers(S1);
        }
    }
}
