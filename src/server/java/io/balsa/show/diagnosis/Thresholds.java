package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * The limits above which a value is a problem.
 *
 * @param lag how many entries a log may be behind the leader's, or a state machine behind the committed log
 * @param sync the longest average time of a sync; a single one may take ten times as long
 * @param drift how much a clock may differ from those of the other members
 */
@InternalApi
public record Thresholds(long lag, Duration sync, Duration drift) {
    /** The limits unless an operator gives others. */
    public static final Thresholds DEFAULT = new Thresholds(10_000, Duration.ofMillis(100), Duration.ofSeconds(1));
}
