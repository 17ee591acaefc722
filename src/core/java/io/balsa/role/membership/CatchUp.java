package io.balsa.role.membership;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * Judges whether a future voter keeps up with the leader (thesis §4.2.1).
 *
 * <p>Catching up goes in rounds. A round ends when the server has every entry that was in the leader's log when the
 * round began. When a round takes less than an election timeout, the server is close enough: the entries it still lacks
 * delay a commit no longer than an election would.
 */
@InternalApi
public final class CatchUp {
    private final Limits limits;
    private final long startedAt;
    private long roundStartedAt;
    private long goal;
    private int roundsLeft;
    private Verdict verdict = Verdict.WAIT;
    private boolean wasReachable;

    /**
     * @param now the monotonic clock, in nanoseconds
     * @param last the index of the last entry of the leader's log
     */
    public CatchUp(Limits limits, long now, long last) {
        this.limits = limits;
        this.startedAt = now;
        this.roundStartedAt = now;
        this.goal = last;
        this.roundsLeft = limits.rounds();
    }

    /**
     * @param rounds how many rounds may take too long before the server counts as too slow
     * @param enough the longest duration of a round after which the server counts as caught up
     * @param timeout for all rounds together
     */
    public record Limits(int rounds, Duration enough, Duration timeout) {}

    /** Whether the server may become a voter. */
    public enum Verdict {
        CAUGHT_UP,
        WAIT,
        TOO_SLOW
    }

    /**
     * Judges the server. A verdict other than {@link Verdict#WAIT} is final, unless {@link #noteSilent} withdraws it.
     *
     * @param now monotonic, ns
     * @param match the last index up to which the server's log is known to agree with the leader's and to be on disk
     * @param last index of the last entry of the leader's log
     */
    public Verdict judge(long now, long match, long last) {
        if (verdict == Verdict.WAIT && match >= goal) {
            finishRound(now, last);
        }
        if (verdict == Verdict.WAIT && isOverdue(now)) {
            verdict = Verdict.TOO_SLOW;
        }
        return verdict;
    }

    void noteReachable() {
        wasReachable = true;
    }

    /** A server that had caught up falls behind while it is silent, so it must catch up again. */
    void noteSilent(long now, long last) {
        if (verdict == Verdict.CAUGHT_UP) {
            verdict = Verdict.WAIT;
            roundsLeft = limits.rounds();
            roundStartedAt = now;
            goal = last;
        }
    }

    /** Whether the server has been reachable since the first round began. A later silence may then be only a pause. */
    boolean wasReachable() {
        return wasReachable;
    }

    /** Whether the time for all rounds together is over. */
    boolean isOverdue(long now) {
        return now - startedAt > limits.timeout().toNanos();
    }

    private void finishRound(long now, long last) {
        roundsLeft--;
        if (now - roundStartedAt <= limits.enough().toNanos()) {
            verdict = Verdict.CAUGHT_UP;
        } else if (roundsLeft == 0) {
            verdict = Verdict.TOO_SLOW;
        }
        roundStartedAt = now;
        goal = last;
    }
}
