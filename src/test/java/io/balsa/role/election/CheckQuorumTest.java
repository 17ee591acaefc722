package io.balsa.role.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.role.time.Clock;
import io.balsa.sim.fixture.ShippedTimings;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader with an election timeout that is stretched to between 4 and 8 s. It last heard a majority at time 0. */
final class CheckQuorumTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private long now = 1;
    private final Clock clock = new Clock(null, ShippedTimings.TIMING, () -> now, () -> 0, new SplittableRandom(1));
    private final CheckQuorum check = new CheckQuorum(clock);

    CheckQuorumTest() {
        IntStream.range(0, 5).forEach(election -> clock.countElection()); // stretches the timeout without a timer
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 400, 1_000, 2_000})
    void itStepsDownAfterOneTimeoutHoweverSlowItsHeartbeatsAre(int intervalMillis) {
        assertThat(timeUntilLost(intervalMillis)).isBetween(TIMEOUT.minusMillis(100), TIMEOUT);
    }

    /** The timeout allows for a round trip of a sixth of its length. */
    @Test
    void afterAPauseItWaitsForTwoRoundTrips() {
        now += Duration.ofMinutes(1).toNanos();

        assertThat(check.isLost(0)).isFalse();
        assertThat(timeUntilLost(100)).isBetween(TIMEOUT.dividedBy(3), TIMEOUT.dividedBy(2));
    }

    @Test
    void whenTheTimeoutShrinksItAsksAgainBeforeItStepsDown() {
        now += Duration.ofSeconds(1).toNanos();
        assertThat(check.isLost(0)).isFalse();

        clock.endElections();

        assertThat(timeUntilLost(100)).isBetween(Duration.ofMillis(300), Duration.ofMillis(500));
    }

    /** A change of members makes a follower count that the heartbeats have not reached for a whole timeout. */
    @Test
    void aSilentFollowerThatBecomesNecessaryGetsNoSecondTimeout() {
        while (now < TIMEOUT.toNanos()) {
            now += Duration.ofMillis(100).toNanos();
            assertThat(check.isLost(now)).isFalse();
        }

        assertThat(timeUntilLost(100)).isEqualTo(Duration.ofMillis(100));
    }

    private Duration timeUntilLost(int intervalMillis) {
        long begin = now;
        do {
            now += Duration.ofMillis(intervalMillis).toNanos();
        } while (!check.isLost(0) && now - begin < Duration.ofMinutes(1).toNanos());
        return Duration.ofNanos(now - begin);
    }
}
