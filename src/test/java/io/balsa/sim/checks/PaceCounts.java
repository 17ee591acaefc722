package io.balsa.sim.checks;

import io.balsa.config.Settings.Timing;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Pulse;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.EventCounts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Counts how often a run has reached each rule of {@code role.time.Pace}. A run without them shows nothing about it.
 *
 * <ul>
 *   <li>{@code slowedHeartbeats}: a leader has sent a request while its interval was longer than configured.
 *   <li>{@code slowestHeartbeats}: the interval was more than four times as long, as only pulses allow.
 *   <li>{@code hastenedHeartbeats}: a long interval has ended early.
 *   <li>{@code slowedPulses}: a pulse has announced a longer interval.
 * </ul>
 */
public final class PaceCounts implements SimNetwork.Tap {
    private final Duration configured;
    private final Function<Sender, Optional<Duration>> intervals;
    private final EventCounts counts;

    /** The interval of each leader when its last request arrived, unless it has sent another since. */
    private final Map<String, Duration> planned = new HashMap<>();

    /** @param intervals returns the time between two ticks of a sender, if it leads */
    public PaceCounts(Timing timing, Function<Sender, Optional<Duration>> intervals, EventCounts counts) {
        this.configured = timing.heartbeat();
        this.intervals = intervals;
        this.counts = counts;
    }

    @Override
    public void onSend(Transmission transmission) {
        if (transmission.message() instanceof Pulse pulse) {
            count("slowedPulses", pulse.stamp().next() > configured.toMillis());
        } else if (transmission.message() instanceof AppendEntries.Request request) {
            Duration interval = intervals.apply(request.sender()).orElse(configured);
            Duration before =
                    Optional.ofNullable(planned.remove(leaderOf(request))).orElse(interval);
            count("slowedHeartbeats", interval.compareTo(configured) > 0);
            count("slowestHeartbeats", interval.compareTo(configured.multipliedBy(4)) > 0);
            count("hastenedHeartbeats", !interval.isZero() && interval.compareTo(before) < 0);
        }
    }

    @Override
    public void onArrival(Transmission transmission) {
        if (transmission.message() instanceof AppendEntries.Request request) {
            intervals.apply(request.sender()).ifPresent(interval -> planned.put(leaderOf(request), interval));
        }
    }

    private static String leaderOf(AppendEntries.Request request) {
        return request.sender().group() + " " + request.term();
    }

    private void count(String rule, boolean isReached) {
        if (isReached) {
            counts.add(rule, 1);
        }
    }
}
