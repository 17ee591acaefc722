package io.balsa.client.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PollIntervalTest {
    private final PollInterval pollInterval = new PollInterval();

    /** Otherwise each of a thousand clients would check its requests fifty times a second without need. */
    @Test
    void withALeaderItLooksWhenSomethingMayHaveGoneWrong() {
        assertThat(pollInterval.withLeader(Duration.ofMillis(90).toNanos())).hasMillis(90);
        assertThat(pollInterval.isLong()).isTrue();
        assertThat(pollInterval.withLeader(Duration.ofMillis(-5).toNanos())).hasMillis(20);
        assertThat(pollInterval.isLong()).isFalse();
    }

    @Test
    void withoutOneItLooksOftenAtFirstAndAgainAfterTheNextWasFound() {
        assertThat(withoutLeader(14)).startsWith(20L, 20L).endsWith(20L, 40L, 80L, 160L, 160L);
        assertThat(pollInterval.withLeader(Duration.ofMillis(90).toNanos())).hasMillis(90);
        assertThat(withoutLeader(2)).containsExactly(20L, 20L);
        assertThat(pollInterval.isLong()).isFalse();
    }

    /** If the answer came after the client's own deadline, it would call the outcome of an unsent command unknown. */
    @Test
    void withoutALeaderANodeAnswersAClientOnHttpAtTheDeadline() {
        DispatcherHarness node = DispatcherHarness.withRoom();
        List<Outcome<ClientReply>> outcomes = node.relays(1, 1);
        Duration waited = Duration.ZERO;
        int checks = 0;
        for (; outcomes.isEmpty() && checks < 1000; checks++) {
            Duration interval = Duration.ofMillis(node.pace());
            node.pauses(interval);
            waited = waited.plus(interval);
        }

        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Unavailable.class);
        assertThat(waited.minus(DispatcherHarness.TIMEOUT)).isBetween(Duration.ZERO, PollInterval.SHORTEST);
        assertThat(checks).isLessThan(50);
    }

    private List<Long> withoutLeader(int times) {
        return Stream.generate(() -> pollInterval.withoutLeader(Long.MAX_VALUE).toMillis())
                .limit(times)
                .toList();
    }
}
