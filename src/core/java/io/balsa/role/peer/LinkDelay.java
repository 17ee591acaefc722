package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Hello;
import io.balsa.role.time.ElectionTimeout;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * How slow the link to one peer has recently been, measured with the {@link Hello.Stamp}s of both sides. A sample is a
 * round trip, or the time by which a {@link Hello} came later than announced. Both include the queues and pauses of the
 * two processes.
 *
 * <p>The delay is the highest recent sample, and decays while lower samples follow. A long delay decays quickly,
 * because an outage gives long samples too. A moderate delay decays slowly. It does not change while the peer is
 * silent, so a peer that dies is noticed as quickly as it answered before. All moments are nanoseconds on this server's
 * clock.
 */
@InternalApi
public final class LinkDelay {
    /**
     * A delay decays slowly only up to the length that stretches the election timeout by this factor. A failover with
     * such a timeout is still short enough that sessions keep their locks.
     */
    private static final int REMEMBERED = 4;

    /** The slowly decaying delay halves within this many minimum election timeouts. */
    private static final int HALF_LIFE = 20;

    /** The quickly decaying delay, {@link #latest}, halves this many times while the slow one halves once. */
    private static final int QUICKER = 10;

    /** The delay grows at most by this factor in one hello interval, so that a single outage counts for little. */
    private static final int GROWTH = 4;

    private final Timing timing;
    private final long openedAt;
    private Optional<Hello.Stamp> last = Optional.empty();
    private long lastAt;
    private long firstAt;
    private OptionalLong echoedAt = OptionalLong.empty();
    private long delay;
    private long latest;
    private long ceiling;
    private long ceilingSetAt;

    public LinkDelay(Timing timing, long now) {
        this.timing = timing;
        this.openedAt = now;
    }

    /** The longest election timeout that a slowly decaying delay causes. */
    static Duration longestRememberedTimeout(Timing timing) {
        return timing.electionMax().multipliedBy(REMEMBERED);
    }

    /** The delay in nanoseconds; 0 for a peer whose version sends no stamps. */
    public long nanos() {
        return Math.max(delay, latest);
    }

    /** The delay in nanoseconds without its slowly decaying part. It predicts the delay of the next few messages. */
    public long latestNanos() {
        return latest;
    }

    /** Whether the peer's greetings show that it does not hear this server. The delay then lacks the round trips. */
    public boolean isOneWay() {
        return last.isPresent() && (echoedAt.isEmpty() || lastAt - echoedAt.getAsLong() > nanos());
    }

    /** The delay, in nanoseconds, with which the peer reaches a majority, as it has said last. */
    public long announced() {
        return last.map(stamp -> nanos(stamp.majorityDelay())).orElse(0L);
    }

    /**
     * Returns the stamp for a {@link Hello} that is sent now.
     *
     * @param next the longest time until the next one is sent
     * @param majorityDelay the delay in nanoseconds with which this server reaches a majority
     */
    public Hello.Stamp stamp(long now, Duration next, long majorityDelay) {
        // An older stamp is not echoed, because the two clocks may have drifted apart since.
        boolean fresh = now - lastAt <= timing.probe().plus(timing.hello()).toNanos();
        long echo = last.filter(stamp -> fresh).map(Hello.Stamp::sent).orElse(Hello.Stamp.NO_ECHO);
        return new Hello.Stamp(
                millis(openedAt),
                millis(now - openedAt),
                next.toMillis(),
                echo,
                echo == Hello.Stamp.NO_ECHO ? 0 : millis(now - lastAt),
                millis(majorityDelay));
    }

    /**
     * Measures the link with the stamp of a {@link Hello} that has just arrived. If the peer has opened a new link, as
     * after a restart, the measurement begins anew, because the time for which it was down is no delay.
     */
    public void onHello(Hello.Stamp stamp, long now) {
        if (last.isPresent() && stamp.opened() == last.get().opened()) {
            add(Math.max(lateness(last.get(), now), roundTrip(stamp, now)), now);
        } else {
            firstAt = now;
            delay = 0;
            latest = 0;
            setCeiling(now);
        }
        if (stamp.echo() != Hello.Stamp.NO_ECHO) {
            echoedAt = OptionalLong.of(now);
        }
        last = Optional.of(stamp);
        lastAt = now;
    }

    /**
     * Returns by how much this greeting is later than the one before announced. A silence that even the longest
     * election timeout could not bridge is an outage, and counts as 0.
     */
    private long lateness(Hello.Stamp before, long now) {
        long late = now - lastAt - nanos(before.next());
        return late > ElectionTimeout.forDelay(timing, Long.MAX_VALUE).min().toNanos() ? 0 : late;
    }

    /**
     * Returns the round trip of the greeting that the stamp echoes. A greeting that was sent before the first contact
     * may have waited for the peer to start, and counts as 0.
     */
    private long roundTrip(Hello.Stamp stamp, long now) {
        long sentAt = openedAt + nanos(stamp.echo());
        return stamp.echo() == Hello.Stamp.NO_ECHO || sentAt - firstAt < 0 ? 0 : now - sentAt - nanos(stamp.held());
    }

    private void add(long sample, long now) {
        if (now - ceilingSetAt >= timing.hello().toNanos()) {
            setCeiling(now);
        }
        double halvings =
                (double) (now - lastAt) / (double) timing.electionMin().toNanos() / HALF_LIFE;
        long faded = Math.round((double) delay * StrictMath.pow(0.5, halvings));
        delay = Math.max(faded, Math.min(sample, REMEMBERED * ElectionTimeout.harmlessDelay(timing)));
        long latestFaded = Math.round((double) latest * StrictMath.pow(0.5, halvings * QUICKER));
        latest = Math.max(latestFaded, Math.min(sample, ceiling));
    }

    private void setCeiling(long now) {
        long grown = GROWTH * Math.max(nanos(), ElectionTimeout.harmlessDelay(timing));
        ceiling = Math.min(grown, ElectionTimeout.longestDelay(timing));
        ceilingSetAt = now;
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
