package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The failover and backoff of the client on HTTP, with the shipped timeouts, in virtual time. The real {@link
 * HttpTransport} talks to model nodes that are slow, busy, cut off, silent or dead. Each command must get one true
 * outcome, and must succeed soon after the cluster can serve it; {@link HttpClientRun} has the limits.
 *
 * <p>{@code -Dsim.http.seeds=N} runs N seeds, and {@code -Dsim.http.seed=N} only that one.
 */
@Tag("long")
final class HttpClientSeedsTest {
    @Test
    void commandsSucceedSoonAfterTheClusterCanServe() {
        List<Long> failed = new ArrayList<>();
        Throwable first = null;
        long[] seeds = seeds().toArray();
        for (long seed : seeds) {
            try {
                new HttpClientRun(seed).play();
            } catch (AssertionError | RuntimeException failure) {
                first = failed.isEmpty() ? failure : first;
                failed.add(seed);
            }
        }
        if (!failed.isEmpty()) {
            String repeat = "bin/test.sh HttpClientSeedsTest -Dsim.http.seed=" + failed.get(0);
            throw new AssertionError(
                    failed.size() + " of " + seeds.length + " seeds fail; repeat the first with " + repeat, first);
        }
    }

    @Test
    void aSeedRepeatsItsRun() {
        for (long seed = 1; seed <= 10; seed++) {
            assertThat(new HttpClientRun(seed).play()).as("seed %s", seed).isEqualTo(new HttpClientRun(seed).play());
        }
    }

    private static LongStream seeds() {
        Long only = Long.getLong("sim.http.seed");
        return only == null ? LongStream.rangeClosed(1, Long.getLong("sim.http.seeds", 500)) : LongStream.of(only);
    }
}
