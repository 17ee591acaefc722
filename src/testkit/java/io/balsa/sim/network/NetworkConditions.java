package io.balsa.sim.network;

import io.balsa.InternalApi;
import java.time.Duration;

/**
 * How the network treats messages. Each message gets a delay of its own, so messages can overtake each other.
 *
 * @param loss the share of messages that never arrive
 * @param duplication the share of messages that arrive twice
 * @param delay the shortest delay
 * @param jitter the most that is added to the delay of most messages
 * @param stragglers the share of messages to which up to {@code straggle} is added instead
 */
@InternalApi
public record NetworkConditions(
        double loss, double duplication, Duration delay, Duration jitter, double stragglers, Duration straggle) {
    /** Every message arrives once, after a millisecond, in order. */
    public static final NetworkConditions RELIABLE =
            new NetworkConditions(0, 0, Duration.ofMillis(1), Duration.ZERO, 0, Duration.ZERO);
}
