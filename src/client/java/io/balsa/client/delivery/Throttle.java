package io.balsa.client.delivery;

import io.balsa.threads.Backoff;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * Slows a client down when a server refuses its requests as busy. The refused {@link Lane} pauses. For commands the
 * client also halves its budget: how many it has in flight, first attempts and repeats together. The budget grows again
 * with each answer.
 */
final class Throttle {
    private static final Backoff PAUSE = Backoff.ofMillis(20, 640);
    private static final int MOST_REFUSALS = 6;
    private static final double SMALLEST_BUDGET = 8;
    private static final double NO_BUDGET = Integer.MAX_VALUE;

    /** After a refusal the budget grows by this part in a round trip. */
    private static final double SLOW_GROWTH = 1.0 / 8;

    /** After this time without a refusal it doubles in a round trip. */
    private static final long CALM = Duration.ofSeconds(3).toNanos();

    private final Map<Lane, Pause> pauses = new EnumMap<>(Lane.class);
    private long lastPauseEnds = Long.MIN_VALUE;
    private double budget = NO_BUDGET;

    /** The latest pause of a lane. */
    private static final class Pause {
        private long began = Long.MIN_VALUE;
        private long ends = Long.MIN_VALUE;
        private int refusals;
    }

    Throttle() {
        for (Lane lane : Lane.values()) {
            pauses.put(lane, new Pause());
        }
    }

    boolean isPaused(Lane lane, long now) {
        return now < pauses.get(lane).ends;
    }

    boolean isAnyPaused(long now) {
        return now < lastPauseEnds;
    }

    /** Returns how many commands may be in flight. */
    long budget() {
        return (long) budget;
    }

    /**
     * Records a refusal that {@link #isNew}.
     *
     * @param commandsInFlight with those of the refused request
     */
    void onRefused(Lane lane, long commandsInFlight, long now) {
        Pause pause = pauses.get(lane);
        pause.refusals = Math.min(pause.refusals + 1, MOST_REFUSALS);
        pause.began = now;
        pause.ends = now + PAUSE.nanos(pause.refusals, now);
        lastPauseEnds = Math.max(lastPauseEnds, pause.ends);
        if (lane == Lane.COMMAND) {
            budget = Math.max(SMALLEST_BUDGET, Math.min(budget, (double) commandsInFlight) / 2);
        }
    }

    /** Returns whether the refusal of a request counts. Those that were in flight together count once. */
    boolean isNew(Lane lane, long sentAt) {
        return sentAt > pauses.get(lane).began;
    }

    void onAnswered(Lane lane, int commands, long now) {
        Pause pause = pauses.get(lane);
        pause.refusals = Math.max(0, pause.refusals - 1);
        if (lane == Lane.COMMAND && budget < NO_BUDGET) {
            budget = Math.min(NO_BUDGET, budget + commands * (now - pause.began < CALM ? SLOW_GROWTH : 1));
        }
    }
}
