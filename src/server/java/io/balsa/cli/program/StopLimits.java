package io.balsa.cli.program;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a program under a lock is killed, after it has been sent SIGTERM.
 *
 * @param timeout the user's limit for the stop, if there is one
 * @param afterLoss the limit when the lock is lost, because another client may then get it
 */
@InternalApi
public record StopLimits(Optional<Duration> timeout, Duration afterLoss) {
    /** The time for a stop that no signal has asked for. */
    private static final Duration UNATTENDED = Duration.ofSeconds(5);

    /** The time for a stop after a signal. It is limited, because a second signal may never come. */
    private static final Duration AFTER_SIGNAL = Duration.ofMinutes(1);

    public StopLimits {
        afterLoss = afterLoss.compareTo(UNATTENDED) < 0 ? afterLoss : UNATTENDED;
    }

    /**
     * Returns why the program must be killed now, or nothing if it may go on stopping.
     *
     * @param stopping the time since SIGTERM
     * @param signals how often the client was asked to end; 0 if the program has ended and left processes behind
     */
    public Optional<String> reasonToKill(Duration stopping, int signals, boolean isLost) {
        if (isLost && stopping.compareTo(afterLoss) >= 0) {
            return Optional.of("the lock was lost");
        }
        if (signals > 1) {
            return Optional.of("a second signal came");
        }
        return Optional.of(timeout.orElse(signals == 0 ? UNATTENDED : AFTER_SIGNAL))
                .filter(limit -> stopping.compareTo(limit) >= 0)
                .map(limit ->
                        "it had not ended " + limit.toMillis() + " ms after SIGTERM; --stop-timeout sets this time");
    }
}
