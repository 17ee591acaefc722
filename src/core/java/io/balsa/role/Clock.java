package io.balsa.role;

import io.balsa.config.Settings.Timing;
import io.balsa.protocol.Local.Tick;
import io.balsa.protocol.RaftMessage;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A server's timers, and its only source of time: the election timer, the heartbeat, and the slow timer for
 * {@code Hello} messages.
 */
final class Clock {
    private final TimerScheduler<RaftMessage> timers;
    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final RandomGenerator random;
    private final Timing timing;
    private long electionDue;

    Clock(TimerScheduler<RaftMessage> timers, Environment environment) {
        this.timers = timers;
        this.nanos = environment.nanos();
        this.wallMillis = environment.wallMillis();
        this.random = environment.random();
        this.timing = environment.settings().timing();
    }

    long now() {
        return nanos.getAsLong();
    }

    /** The wall clock in ms since 1970. No rule of Raft depends on it. */
    long wallMillis() {
        return wallMillis.getAsLong();
    }

    boolean isWithin(Duration span, long since) {
        return now() - since < span.toNanos();
    }

    long millisSince(long moment) {
        return (now() - moment) / 1_000_000;
    }

    Timing timing() {
        return timing;
    }

    /** Restarts the election timer with a random timeout between the two configured bounds (§5.2). */
    void armElection() {
        arm(between(timing.electionMin(), timing.electionMax()));
    }

    /**
     * Restarts the election timer of a follower that hears its leader.
     *
     * <p>One follower is to be the first candidate: its timeout lies within the first eighth of the range, those of the
     * others after the first quarter. So most elections begin early and have one candidate. The very beginning of the
     * range is left out, because followers that heard the leader last would still refuse their votes.
     */
    void armElection(boolean firstInLine) {
        Duration min = timing.electionMin();
        Duration range = timing.electionMax().minus(min);
        if (firstInLine) {
            arm(between(min.plus(range.dividedBy(32)), min.plus(range.dividedBy(8))));
        } else {
            arm(between(min.plus(range.dividedBy(4)), timing.electionMax()));
        }
    }

    /**
     * Restarts the election timer of a follower that the leader does not hear, and to which it therefore sends only
     * probes.
     */
    void armElectionWhileUnheard() {
        Duration longer = timing.probe().multipliedBy(2);
        arm(between(timing.electionMin().plus(longer), timing.electionMax().plus(longer)));
    }

    /**
     * Restarts the election timer of a server whose start took long. The timeout is shorter by half of the minimum
     * election timeout, which still leaves an existing leader time to send a heartbeat. The range stays as wide, so
     * that no more servers than usual become candidates at the same time.
     */
    void armElectionAfterSlowStart() {
        Duration early = timing.electionMin().dividedBy(2);
        arm(between(timing.electionMin().minus(early), timing.electionMax().minus(early)));
    }

    /** Restarts the election timer with a short random timeout, after a majority refused the pre-vote. */
    void armElectionAfterRefusal() {
        arm(between(timing.heartbeat(), timing.electionMin()));
    }

    /**
     * Restarts the election timer after a pause of this process, so that the messages that arrived meanwhile are
     * handled first.
     */
    void armElectionAfterPause() {
        arm(timing.heartbeat());
    }

    /** Whether the election timer fired so late that this process must have been paused. */
    boolean isElectionLate() {
        return now() - electionDue > timing.heartbeat().toNanos();
    }

    void stopElection() {
        timers.cancel(Tick.ELECTION);
    }

    void startHeartbeat() {
        timers.startTimerWithFixedDelay(Tick.HEARTBEAT, Tick.HEARTBEAT, timing.heartbeat());
    }

    void stopHeartbeat() {
        timers.cancel(Tick.HEARTBEAT);
    }

    void startHello() {
        timers.startTimerWithFixedDelay(Tick.HELLO, Tick.HELLO, timing.hello());
    }

    private void arm(Duration wait) {
        electionDue = now() + wait.toNanos();
        timers.startSingleTimer(Tick.ELECTION, Tick.ELECTION, wait);
    }

    private Duration between(Duration low, Duration high) {
        return Duration.ofNanos(random.nextLong(low.toNanos(), Math.max(low.toNanos() + 1, high.toNanos())));
    }
}
