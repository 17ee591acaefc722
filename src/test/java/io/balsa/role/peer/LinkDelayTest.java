package io.balsa.role.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Hello;
import io.balsa.role.time.ElectionTimeout;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** Two ends of a link with the default settings, whose clocks have different origins. All times are milliseconds. */
final class LinkDelayTest {
    private static final Duration HELLO = Duration.ofMillis(300);
    private static final Timing TIMING = new Timing(
            Duration.ofMillis(100),
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            HELLO,
            Duration.ofMillis(700),
            Duration.ofSeconds(10),
            10);

    private long now;
    private final End here = new End(-7_000_000);
    private End there = new End(123_456);

    private record Greeting(long arrival, Hello.Stamp stamp) {}

    private final class End {
        private final long origin;
        private final LinkDelay delay;
        private final Deque<Greeting> incoming = new ArrayDeque<>();

        End(long origin) {
            this.origin = origin;
            this.delay = new LinkDelay(TIMING, clock());
        }

        long clock() {
            return Duration.ofMillis(origin + now).toNanos();
        }

        void step(End other, long oneWay) {
            while (!incoming.isEmpty() && incoming.peekFirst().arrival() <= now) {
                delay.onHello(incoming.removeFirst().stamp(), clock());
            }
            if (now % HELLO.toMillis() == 0) {
                other.incoming.addLast(new Greeting(now + oneWay, delay.stamp(clock(), HELLO, 0)));
            }
        }
    }

    @Test
    void aQuickLinkLeavesTheTimeoutAsConfigured() {
        run(10_000, 80);

        assertThat(timeout()).isEqualTo(new ElectionTimeout(TIMING.electionMin(), TIMING.electionMax()));
    }

    @Test
    void theTimeoutBecomesThreeRoundTrips() {
        run(15_000, 2_500);

        assertThat(timeout().min().toMillis()).isBetween(14_900L, 15_100L);
        assertThat(timeout().max().toMillis()).isBetween(29_800L, 30_200L);
    }

    @Test
    void theTimeoutHasALimit() {
        run(100_000, 20_000);

        assertThat(timeout().min().toMillis()).isBetween(15_900L, 16_000L);
    }

    @Test
    void theTimeoutReturnsWhenTheLinkIsQuickAgain() {
        run(15_000, 2_500);
        run(55_000, 10);

        assertThat(timeout().min()).isEqualTo(TIMING.electionMin());
    }

    @Test
    void onePauseOfThePeerMakesTheTimeoutAtMostFourTimesAsLong() {
        run(3_000, 10);
        runAlone(3_000);
        run(200, 10);
        run(200, 10);

        assertThat(timeout().min().toMillis()).isBetween(1_900L, 2_000L);
    }

    /** A longer failover would cost locks with the default time to live. */
    @Test
    void threeSecondsAfterSeveralOutagesTheTimeoutIsAtMostFourTimesAsLong() {
        for (int outage = 0; outage < 3; outage++) {
            run(1_000, 10);
            runAlone(4_000);
        }
        run(3_000, 10);

        assertThat(timeout().min().toMillis()).isBetween(1_000L, 2_000L);
    }

    @Test
    void aPeerThatWasDownIsNotSlow() {
        run(3_000, 10);
        runAlone(3_000);
        Deque<Greeting> waited = there.incoming;
        there = new End(123_456);
        there.incoming.addAll(waited);
        run(3_000, 10);

        assertThat(timeout().min()).isEqualTo(TIMING.electionMin());
    }

    @Test
    void aLongPartitionIsNoDelay() {
        run(3_000, 10);
        runAlone(60_000);
        there.incoming.clear();
        run(3_000, 10);

        assertThat(timeout().min()).isEqualTo(TIMING.electionMin());
    }

    @Test
    void aLinkWorksOneWayWhileThePeerEchoesNoGreeting() {
        run(3_000, 10);
        assertThat(here.delay.isOneWay()).isFalse();

        for (long end = now + 3_000; now < end; now += 10) {
            here.step(there, 10);
            there.incoming.clear();
            there.step(here, 10);
        }

        assertThat(here.delay.isOneWay()).isTrue();
    }

    private ElectionTimeout timeout() {
        return ElectionTimeout.forDelay(TIMING, here.delay.nanos());
    }

    private void run(long millis, long oneWay) {
        for (long end = now + millis; now < end; now += 10) {
            here.step(there, oneWay);
            there.step(here, oneWay);
        }
    }

    private void runAlone(long millis) {
        for (long end = now + millis; now < end; now += 10) {
            here.step(there, 10);
        }
    }
}
