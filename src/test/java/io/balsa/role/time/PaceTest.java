package io.balsa.role.time;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Local.Tick;
import io.balsa.sim.fixture.ShippedTimings;
import io.balsa.sim.server.SimSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PaceTest {
    private static final Timing TIMING = ShippedTimings.TIMING;
    private static final long HEARTBEAT = TIMING.heartbeat().toNanos();
    private static final Pace.Strain NONE = new Pace.Strain(0, false, false);

    private Pace.Strain strain = NONE;
    private long now = -MILLISECONDS.toNanos(150); // a monotonic clock may begin anywhere
    private Pace pace = paceOf(TIMING);

    @ParameterizedTest
    @ValueSource(ints = {0, 101, 160, 250, 400, 900, 5_000, 60_000})
    void aHeartbeatThatIsLateByTheDelayStillComesBeforeTheTimeout(int delayMillis) {
        long delay = MILLISECONDS.toNanos(delayMillis);
        strain = new Pace.Strain(delay, true, false);
        for (Timing timing : List.of(TIMING, SimSettings.timing(600))) {
            pace = paceOf(timing);
            long timeout = ElectionTimeout.forDelay(timing, delay).min().toNanos();
            long interval = tickWhenDue(0);

            assertThat(interval + Math.min(delay, ElectionTimeout.longestDelay(timing)))
                    .isLessThan(timeout);
            assertThat(Pace.lateAfter(timing, delay).toNanos()).isStrictlyBetween(interval, timeout);
        }
    }

    @Test
    void followersThatDoNotKnowTheDelayGetAHeartbeatWithinTheConfiguredTimeout() {
        strain = new Pace.Strain(Duration.ofSeconds(5).toNanos(), false, false);

        assertThat(tickWhenDue(0))
                .isStrictlyBetween(HEARTBEAT, TIMING.electionMin().toNanos());
    }

    @Test
    void helloMessagesSlowDownOnlyWherePulsesMeasureTheDelay() {
        long delay = Duration.ofSeconds(5).toNanos();
        pace = new Pace(TIMING, Tick.HELLO, () -> strain, now);

        strain = new Pace.Strain(delay, false, false);
        assertThat(tickWhenDue(0)).isEqualTo(TIMING.hello().toNanos());

        strain = new Pace.Strain(delay, true, false);
        assertThat(tickWhenDue(0)).isGreaterThanOrEqualTo(delay);
    }

    @Test
    void theTimeInAMailboxDoesNotAddToTheInterval() {
        strain = new Pace.Strain(4 * HEARTBEAT, true, false);
        long late = 2 * HEARTBEAT;

        assertThat(tickWhenDue(late) + late).isEqualTo(tickWhenDue(0));
    }

    @Test
    void aTickThatIsVeryLateLeavesTimeForOtherMessages() {
        assertThat(tickWhenDue(30 * HEARTBEAT)).isStrictlyBetween(0L, HEARTBEAT);
        assertThat(tickWhenDue(0)).isEqualTo(HEARTBEAT);
    }

    @Test
    void aLongIntervalEndsWhenTheStrainDoes() {
        strain = new Pace.Strain(10 * HEARTBEAT, true, false);
        tickWhenDue(0);
        now += 3 * HEARTBEAT;
        assertThat(pace.hasten(now)).isFalse();

        strain = NONE;

        assertThat(pace.hasten(now)).isTrue();
        assertThat(pace.untilDue(now)).isZero();
    }

    @Test
    void messagesEndARestAndShareOneTick() {
        pace.done(now, Pace.NEVER);
        now += Duration.ofDays(3).toNanos();
        assertThat(pace.untilDue(now)).isEqualTo(Pace.NEVER);

        assertThat(pace.hasten(now)).isTrue();
        assertThat(pace.hasten(now + 1)).isFalse();

        assertThat(pace.isResting()).isFalse();
        assertThat(pace.untilDue(now)).isEqualTo(HEARTBEAT);
    }

    @Test
    void aMessageNeverPostponesADeadline() {
        pace.done(now, 5 * HEARTBEAT);
        now += 5 * HEARTBEAT - 1;

        assertThat(pace.hasten(now)).isFalse();
        assertThat(pace.untilDue(now)).isOne();
    }

    private Pace paceOf(Timing timing) {
        return new Pace(timing, Tick.HEARTBEAT, () -> strain, now);
    }

    /** Does the next work so late, and returns the time until the one after it. */
    private long tickWhenDue(long late) {
        now += pace.untilDue(now) + late;
        pace.done(now, 0);
        return pace.untilDue(now);
    }
}
