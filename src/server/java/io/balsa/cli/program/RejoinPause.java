package io.balsa.cli.program;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * How long a client stays out of an election after its program has ended. Another client can lead meanwhile. The pause
 * doubles each time the program ends soon, so that a program that always fails does not keep the machine busy.
 */
@InternalApi
public final class RejoinPause {
    static final Duration SHORTEST = Duration.ofSeconds(1);

    /** The longest pause. A program that has run for this time has not ended soon. */
    static final Duration LONGEST = Duration.ofMinutes(1);

    private Duration next = SHORTEST;

    /** Returns the pause after a program that has run for this time. */
    public Duration after(Duration run) {
        Duration pause = run.compareTo(LONGEST) < 0 ? next : SHORTEST;
        Duration twice = pause.multipliedBy(2);
        next = twice.compareTo(LONGEST) < 0 ? twice : LONGEST;
        return pause;
    }
}
