package io.balsa.cli.pod;

import io.balsa.InternalApi;
import java.time.Duration;

/** Tells from one verdict of {@link StopRule} after the other when the wait of a member is over. */
@InternalApi
public final class Patience {
    /** Longer than an election, and than the lock of a member that has stopped. */
    private static final Duration SOON = Duration.ofSeconds(25);

    /** Longer than a node takes to stop, and the leader to miss it. */
    private static final Duration TURN = Duration.ofSeconds(15);

    private long since;

    /** Outlasts its verdict: the election after the stop of the first member must not let the second one go. */
    private int turn;

    /** @param now ns */
    public Patience(long now) {
        since = now;
    }

    /** @param now ns */
    public boolean isOver(StopRule.Verdict verdict, long now) {
        if (verdict.when() != StopRule.When.SOON) {
            since = now;
            turn = 0;
            return verdict.when() == StopRule.When.NOW;
        }
        turn = Math.max(turn, verdict.turn());
        return now - since >= SOON.plus(TURN.multipliedBy(turn)).toNanos();
    }
}
