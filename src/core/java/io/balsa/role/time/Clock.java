package io.balsa.role.time;

import io.balsa.InternalApi;
import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Local.Tick;
import io.balsa.protocol.RaftMessage;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A server's timers, and its only source of time: the election timer, the heartbeat, and the slow timer for
 * {@code Hello} messages.
 *
 * <p>The {@link ElectionTimeout} follows the measured delay of messages, and doubles when elections keep failing.
 */
@InternalApi
public final class Clock {
    /** This many elections in a row have the usual timeout, because a split vote does not show that it is too short. */
    private static final int USUAL_ELECTIONS = 2;

    private static final int MOST_DOUBLINGS = 3;

    /** The silence after a start doubles the timeout at most twice. */
    private static final int MOST_SILENCES = USUAL_ELECTIONS + 2;

    /** The first pause before an early candidate asks again. Later ones are up to three times as long. */
    private static final Duration EARLY_RETRY = Duration.ofMillis(20);

    private final TimerScheduler<RaftMessage> timers;
    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final RandomGenerator random;
    private final Timing timing;
    private final Ticker heartbeats;
    private final Ticker hellos;
    private ElectionTimeout timeout;
    private long delay;
    private int electionsInARow;
    private boolean yielded;
    private boolean hasKnownLeader;

    /** The rounds of pre-votes that no server has answered, from the start until the first leader. */
    private int silences;

    private long electionDue;
    private OptionalLong earlySince = OptionalLong.empty();
    private int earlyRetries;

    /** When the election timer was started, and the shortest timeout at that moment. */
    private long armedAt;

    private Duration armedWith = Duration.ZERO;

    public Clock(
            TimerScheduler<RaftMessage> timers,
            Timing timing,
            LongSupplier nanos,
            LongSupplier wallMillis,
            RandomGenerator random) {
        this.timers = timers;
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        this.random = random;
        this.timing = timing;
        this.heartbeats = new Ticker(timers, Tick.HEARTBEAT, timing, nanos);
        this.hellos = new Ticker(timers, Tick.HELLO, timing, nanos);
        this.timeout = ElectionTimeout.forDelay(timing, 0);
    }

    public long now() {
        return nanos.getAsLong();
    }

    /** The wall clock in ms since 1970. No rule of Raft depends on it. */
    public long wallMillis() {
        return wallMillis.getAsLong();
    }

    public boolean isWithin(Duration span, long since) {
        return now() - since < span.toNanos();
    }

    /** Returns the nanoseconds until a span has passed; 0 if it has. */
    public long until(Duration span, long since) {
        return Math.max(0, span.toNanos() - (now() - since));
    }

    public long millisSince(long moment) {
        return (now() - moment) / 1_000_000;
    }

    public Timing timing() {
        return timing;
    }

    public ElectionTimeout electionTimeout() {
        return timeout;
    }

    /** Adapts the election timeout to messages that are delayed by up to this many nanoseconds. */
    public void setDelay(long nanos) {
        delay = nanos;
        adapt();
        if (!timeout.min().equals(armedWith)) {
            rescaleElection();
        }
    }

    /** This server takes part in an election, as a candidate or a voter. */
    public void countElection() {
        earlySince = OptionalLong.empty();
        electionsInARow = Math.min(Math.max(electionsInARow + 1, silences), USUAL_ELECTIONS + MOST_DOUBLINGS);
        yielded = false;
        adapt();
    }

    /**
     * Notes that no server has answered a round of pre-votes. Before the first leader no delay has been measured, so
     * the silence may mean that the timeout is too short, and counts as a failed election. The longer timeout applies
     * only once an election begins. Until then the server asks as often as before.
     */
    public void countSilence() {
        silences = hasKnownLeader ? 0 : Math.min(silences + 1, MOST_SILENCES);
    }

    /** This server has been elected, or has found the leader. */
    public void endElections() {
        earlySince = OptionalLong.empty();
        electionsInARow = 0;
        silences = 0;
        hasKnownLeader = true;
        yielded = false;
        adapt();
    }

    /**
     * Returns whether this server should yield to a rival that begins an election. It yields only to the first rival
     * since it last voted or found a leader.
     */
    public boolean yieldOnce() {
        boolean first = !yielded;
        yielded = true;
        electionsInARow = Math.max(electionsInARow, silences);
        adapt();
        return first;
    }

    private void adapt() {
        long backoff = ElectionTimeout.harmlessDelay(timing) << Math.max(0, electionsInARow - USUAL_ELECTIONS);
        timeout = ElectionTimeout.forDelay(timing, Math.max(delay, backoff));
    }

    /**
     * Stretches or shortens a running election timer by the factor by which the timeout has changed. A timer that has
     * fired and is still due keeps its tick: on a starved server, each new one would wait for the whole mailbox again.
     */
    private void rescaleElection() {
        if (timers.isTimerActive(Tick.ELECTION)) {
            boolean hasFired = now() - electionDue >= 0;
            double factor = (double) timeout.min().toNanos() / (double) armedWith.toNanos();
            electionDue = armedAt + Math.round((double) (electionDue - armedAt) * factor);
            armedWith = timeout.min();
            long left = Math.max(0, electionDue - now());
            if (left > 0 || !hasFired) {
                timers.startSingleTimer(Tick.ELECTION, Tick.ELECTION, Duration.ofNanos(left));
            }
        }
    }

    /** Restarts the election timer with a random timeout between the two bounds (§5.2). */
    public void armElection() {
        arm(between(timeout.min(), timeout.max()));
    }

    /**
     * Restarts the election timer of a follower that hears its leader.
     *
     * <p>One follower is to be the first candidate: its timeout lies within the first eighth of the range, those of the
     * others after the first quarter. So most elections begin early and have one candidate. The very beginning of the
     * range is left out, because followers that heard the leader last would still refuse their votes.
     */
    public void armElection(boolean firstInLine, long leaderHeard) {
        Duration min = timeout.min();
        long range = timeout.max().minus(min).toNanos(); // a Duration divides slowly, and this runs for each batch
        if (firstInLine) {
            arm(between(min.plusNanos(range / 32), min.plusNanos(range / 8)), leaderHeard);
        } else {
            arm(between(min.plusNanos(range / 4), timeout.max()), leaderHeard);
        }
    }

    /**
     * Restarts the election timer of a server whose start took long. The timeout is shorter by half of the minimum
     * election timeout, which still leaves an existing leader time to send a heartbeat. The range stays as wide, so
     * that no more servers than usual become candidates at the same time.
     */
    public void armElectionAfterSlowStart() {
        Duration early = timing.electionMin().dividedBy(2);
        arm(between(timing.electionMin().minus(early), timing.electionMax().minus(early)));
    }

    /** Lets the election timer fire before its timeout, because the leader is known or likely to be gone. */
    public void armEarlyElection(Duration wait) {
        earlySince = OptionalLong.of(now() + wait.toNanos());
        earlyRetries = 0;
        arm(wait);
    }

    /**
     * Lets an early candidate ask again soon, because a voter that has refused may be about to miss the leader too.
     * Returns false if this is no early election, or has lasted for an election timeout.
     */
    public boolean armEarlyRetry() {
        boolean retries = earlySince.isPresent() && isWithin(timing.electionMin(), earlySince.getAsLong());
        if (retries) {
            arm(EARLY_RETRY.multipliedBy(Math.min(++earlyRetries, 3)));
        }
        return retries;
    }

    /** Restarts the election timer with a short random timeout, after a majority refused the pre-vote. */
    public void armElectionAfterRefusal() {
        arm(between(timing.heartbeat(), timeout.min()));
    }

    /**
     * Restarts the election timer after a pause of this process, so that the messages that arrived meanwhile are
     * handled first.
     */
    public void armElectionAfterPause() {
        arm(timing.heartbeat());
    }

    /** Whether the election timer fired so late that this process must have been paused. */
    public boolean isElectionLate() {
        return now() - electionDue > timing.heartbeat().toNanos();
    }

    public void stopElection() {
        timers.cancel(Tick.ELECTION);
    }

    public Ticker heartbeats() {
        return heartbeats;
    }

    public Ticker hellos() {
        return hellos;
    }

    private void arm(Duration wait) {
        arm(wait, now());
    }

    private void arm(Duration wait, long since) {
        long left = until(wait, since);
        armedAt = since;
        armedWith = timeout.min();
        electionDue = now() + left;
        timers.startSingleTimer(Tick.ELECTION, Tick.ELECTION, Duration.ofNanos(left));
    }

    private Duration between(Duration low, Duration high) {
        return Duration.ofNanos(random.nextLong(low.toNanos(), Math.max(low.toNanos() + 1, high.toNanos())));
    }
}
