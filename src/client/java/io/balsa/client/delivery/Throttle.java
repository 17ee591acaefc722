package io.balsa.client.delivery;

import io.balsa.threads.Backoff;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Slows a client down when a server refuses its requests as busy. The refused {@link Lane} pauses. For commands the
 * client also halves its budget: how many it has in flight, first attempts and repeats together. The budget grows again
 * with each answer.
 *
 * <p>A node sends the commands of all its clients on HTTP, and the reason for a refusal may concern only one of them.
 * So a session that is refused again pauses by itself, and slows no other down.
 */
final class Throttle {
    private static final Backoff PAUSE = Backoff.ofMillis(20, 640);
    private static final int MOST_REFUSALS = 6;
    private static final double SMALLEST_BUDGET = 8;
    private static final double NO_BUDGET = Integer.MAX_VALUE;

    /** After a refusal, the budget grows by this fraction of itself in each round trip. */
    private static final double SLOW_GROWTH = 1.0 / 8;

    /** After this time without a refusal, the budget doubles in each round trip. */
    private static final long CALM = Duration.ofSeconds(3).toNanos();

    private final Map<Lane, Pause> pauses = new EnumMap<>(Lane.class);

    /** The callers that were refused within the last {@link #CALM}, in the order of their latest refusals. */
    private final Map<Caller, Pause> callers = new LinkedHashMap<>();

    private long lastPauseEnds = Long.MIN_VALUE;
    private double budget = NO_BUDGET;

    private record Caller(Lane lane, long session) {
        Caller(PendingRequest request) {
            this(request.lane(), request.callersSession());
        }
    }

    /** The latest pause of a lane or a caller. */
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

    boolean isPaused(PendingRequest request, long now) {
        Pause own = ownPause(request);
        return isPaused(request.lane(), now) || (own != null && now < own.ends);
    }

    private Pause ownPause(PendingRequest request) {
        return callers.isEmpty() ? null : callers.get(new Caller(request));
    }

    boolean isAnyPaused(long now) {
        return now < lastPauseEnds;
    }

    /** Returns how many commands may be in flight. */
    long budget() {
        return (long) budget;
    }

    /**
     * Records a refusal. The refusals of requests that were in flight together count as one.
     *
     * @param commandsInFlight gives the number of commands in flight, including those of the refused request
     */
    void onRefused(PendingRequest request, long sentAt, LongSupplier commandsInFlight, long now) {
        boolean again = request.callersSession() != 0 && pauseCaller(new Caller(request), sentAt, now);
        Pause shared = pauses.get(request.lane());
        if (!again && sentAt > shared.began) {
            begin(shared, now);
            if (request.lane() == Lane.COMMAND) {
                budget = Math.max(SMALLEST_BUDGET, Math.min(budget, (double) commandsInFlight.getAsLong()) / 2);
            }
        }
    }

    /** Pauses one caller. Returns whether it has been refused more often than answered recently. */
    private boolean pauseCaller(Caller caller, long sentAt, long now) {
        Iterator<Pause> eldest = callers.values().iterator();
        while (eldest.hasNext() && now - eldest.next().began > CALM) {
            eldest.remove();
        }
        Pause own = callers.getOrDefault(caller, new Pause());
        boolean again = own.refusals > 0;
        if (sentAt > own.began) {
            begin(own, now);
            callers.remove(caller);
            callers.put(caller, own);
        }
        return again;
    }

    private void begin(Pause pause, long now) {
        pause.refusals = Math.min(pause.refusals + 1, MOST_REFUSALS);
        pause.began = now;
        pause.ends = now + PAUSE.nanos(pause.refusals, now);
        lastPauseEnds = Math.max(lastPauseEnds, pause.ends);
    }

    void onAnswered(PendingRequest request, long now) {
        Pause own = ownPause(request);
        if (own != null) {
            own.refusals = Math.max(0, own.refusals - 1);
        }
        Lane lane = request.lane();
        Pause pause = pauses.get(lane);
        // A server with little room accepts one request of each round, and refuses the next. If that answer only made
        // up for the refusal, the pause would stay as long as it has ever been.
        int forgiven = request.sentAt() <= pause.began ? 2 : 1;
        pause.refusals = Math.max(0, pause.refusals - forgiven);
        if (lane == Lane.COMMAND && budget < NO_BUDGET) {
            budget = Math.min(NO_BUDGET, budget + request.commands() * (now - pause.began < CALM ? SLOW_GROWTH : 1));
        }
    }
}
