package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;

/** Lets the thread that waits for a simulation see whether it moves on, and cancel it. */
@InternalApi
public final class StepProgress {
    private final AtomicLong steps = new AtomicLong();
    private volatile Step last = Step.START;
    private volatile boolean cancelled;

    /** Notes that a machine begins a step. */
    public void begin(Step step) {
        last = step;
        steps.incrementAndGet();
    }

    public long steps() {
        return steps.get();
    }

    public Step last() {
        return last;
    }

    public void cancel() {
        cancelled = true;
    }

    /** @throws CancellationException when no thread waits for the simulation any more */
    public void checkCancelled() {
        if (cancelled) {
            throw new CancellationException("the simulation was cancelled");
        }
    }
}
