package io.balsa.role.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings.Timing;
import io.balsa.role.time.Clock;
import io.balsa.role.time.HeartbeatPace;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Heartbeats at a slower pace, by default with an election timeout of 2 to 4 s that their delay does not stretch. */
final class SlowHeartbeatsTest {
    private static final Duration DELAY = Duration.ofMillis(400);
    private static final Timing TIMING = timing(2_000);

    private long now;

    @Test
    void aLeaderThatIsCutOffStepsDownWithinTheElectionTimeout() {
        HeartbeatPace pace = new HeartbeatPace(TIMING);
        CheckQuorum check = new CheckQuorum(new Clock(null, TIMING, () -> now, () -> 0, new SplittableRandom(1)), pace);

        do {
            now += pace.begin(now, DELAY.toNanos()).toNanos();
        } while (!check.isLost(0) && now < Duration.ofMinutes(1).toNanos());

        assertThat(Duration.ofNanos(now)).isEqualTo(TIMING.electionMax());
    }

    @Test
    void afterAPauseALeaderAsksForHalfOfTheStretchedTimeout() {
        HeartbeatPace pace = new HeartbeatPace(timing(500));
        Clock clock = new Clock(null, timing(500), () -> now, () -> 0, new SplittableRandom(1));
        IntStream.range(0, 3).forEach(election -> clock.countElection()); // doubles the timeout without a timer
        CheckQuorum check = new CheckQuorum(clock, pace);
        long resumed = Duration.ofSeconds(5).toNanos();

        now = resumed;
        Duration interval = pace.begin(now, DELAY.toNanos());
        while (!check.isLost(0) && now < Duration.ofMinutes(1).toNanos()) {
            now += interval.toNanos();
        }

        assertThat(Duration.ofNanos(now - resumed)).isEqualTo(DELAY.multipliedBy(3));
    }

    @Test
    void aLeaderWhoseTicksAreLateStepsDownAfterTheSameTime() {
        Timing timing = timing(6_000);
        HeartbeatPace pace = new HeartbeatPace(timing);
        CheckQuorum check = new CheckQuorum(new Clock(null, timing, () -> now, () -> 0, new SplittableRandom(1)), pace);

        pace.begin(now, DELAY.toNanos());
        do {
            now += Duration.ofSeconds(2).toNanos();
        } while (!check.isLost(0) && now < Duration.ofMinutes(1).toNanos());

        assertThat(Duration.ofNanos(now)).isEqualTo(timing.electionMax());
    }

    @Test
    void theIntervalFollowsTheDelayUpToTwoConfiguredTimeouts() {
        HeartbeatPace pace = new HeartbeatPace(timing(500));

        assertThat(pace.begin(0, Duration.ofMillis(750).toNanos())).isEqualTo(Duration.ofMillis(800));
        assertThat(pace.begin(0, Duration.ofSeconds(4).toNanos())).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aLongIntervalEndsWhenTheDelayFalls() {
        HeartbeatPace pace = new HeartbeatPace(timing(500));
        long slow = Duration.ofSeconds(1).toNanos();
        pace.begin(0, slow);

        assertThat(pace.skips(Duration.ofMillis(300).toNanos(), slow)).isTrue();
        assertThat(pace.skips(Duration.ofMillis(400).toNanos(), 0)).isFalse();
    }

    @Test
    void aLeaderAsksAnewWhenItsPaceBecomesQuick() {
        HeartbeatPace pace = new HeartbeatPace(timing(500));
        Clock clock = new Clock(null, timing(500), () -> now, () -> 0, new SplittableRandom(1));
        CheckQuorum check = new CheckQuorum(clock, pace);
        now = Duration.ofMillis(50).toNanos();
        pace.begin(now, Duration.ofSeconds(1).toNanos());
        assertThat(check.isLost(0)).isFalse();

        now = Duration.ofMillis(950).toNanos();
        Duration interval = pace.begin(now, 0);
        while (!check.isLost(0) && now < Duration.ofMinutes(1).toNanos()) {
            now += interval.toNanos();
        }

        assertThat(Duration.ofNanos(now)).isEqualTo(Duration.ofMillis(950 + 500));
    }

    @Test
    void theIntervalStaysWithinHalfOfTheElectionTimeout() {
        Timing tight = timing(300);

        assertThat(new HeartbeatPace(tight).begin(0, Duration.ofMillis(110).toNanos()))
                .isEqualTo(tight.heartbeat());
    }

    @Test
    void aHeartbeatIsReportedAsLateWellBeforeTheElectionTimeout() {
        assertThat(HeartbeatPace.lateAfter(TIMING, DELAY.toNanos())).isEqualTo(Duration.ofMillis(1600));
    }

    private static Timing timing(int shortestTimeoutMillis) {
        return new Timing(
                Duration.ofMillis(100),
                Duration.ofMillis(shortestTimeoutMillis),
                Duration.ofMillis(2L * shortestTimeoutMillis),
                Duration.ofMillis(300),
                Duration.ofSeconds(1),
                Duration.ofSeconds(5),
                10);
    }
}
