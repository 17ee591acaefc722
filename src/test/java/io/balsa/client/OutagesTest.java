package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.LogLines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a client says that its cluster is away. */
final class OutagesTest {
    private final Outages outages = new Outages();

    @Test
    void aLongOutageIsLoggedEveryFiveMinutesAndShortOnesAreNot() throws Exception {
        outages.logAs("the shard test-0");
        try (LogLines log = new LogLines(Connection.class)) {
            waits(0, 9, "an election");
            waits(20, 29, "another election");
            waits(100, 409, "no leader is known");
            waits(410, 410, "no node answers");

            log.await("no node answers");
            assertThat(log.all())
                    .filteredOn(line -> line.startsWith("the shard test-0"))
                    .satisfiesExactly(
                            first -> assertThat(first).contains("for 10 s: no leader is known"),
                            second -> assertThat(second).contains("for 310 s"));
        }
    }

    @Test
    void eachRefusalOfAShardStandsOnlyAfterACheckThatHasBegunLater() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        outages.checkRemovalWith(isAwaited -> first);
        assertThat(outages.isForeign(true)).isFalse();
        outages.checkRemovalWith(isAwaited -> new CompletableFuture<>());

        first.complete(null);

        assertThat(outages.isForeign(true)).isTrue();
        assertThat(outages.isForeign(false)).isFalse();
        assertThat(outages.isForeign(true)).as("a later refusal").isFalse();
    }

    @Test
    void onlyARefusalThatWaitsForACheckHurriesIt() {
        List<Boolean> requests = new ArrayList<>();
        outages.checkRemovalWith(isAwaited -> {
            requests.add(isAwaited);
            return Outages.NO_CHECK;
        });

        waits(0, 0, "no leader is known");
        assertThat(outages.isForeign(true)).isTrue();
        assertThat(outages.isForeign(true)).isTrue();

        assertThat(requests).containsExactly(false, true);
    }

    private void waits(int from, int to, String reason) {
        IntStream.rangeClosed(from, to)
                .forEach(second -> outages.report(Duration.ofSeconds(second).toNanos(), () -> reason));
    }
}
