package io.balsa.sim.server;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Schedules the steps of faults in virtual time, until the faults end. */
@InternalApi
public final class FaultSchedule {
    private final SimEnvironment environment;
    private boolean over;

    public FaultSchedule(SimEnvironment environment) {
        this.environment = environment;
    }

    /** Ends the faults: steps that are still scheduled do not happen. */
    public void end() {
        over = true;
    }

    public boolean isOver() {
        return over;
    }

    /**
     * Runs an action after a random delay.
     *
     * @param fromMillis the shortest delay
     * @param toMillis longer than any delay
     */
    public void later(SplittableRandom random, int fromMillis, int toMillis, Runnable action) {
        Duration delay = Duration.ofMillis(fromMillis + random.nextInt(toMillis - fromMillis));
        environment.runtime().after(delay.toNanos(), () -> {
            if (!over) {
                action.run();
            }
        });
    }

    /**
     * Runs an action as soon as the condition holds. Checks the condition now, and then up to {@code times} more times,
     * every 1 to 4 ms.
     */
    public void when(BooleanSupplier condition, SplittableRandom random, int times, Runnable action) {
        if (condition.getAsBoolean()) {
            action.run();
        } else if (times > 0) {
            later(random, 1, 5, () -> when(condition, random, times - 1, action));
        }
    }
}
