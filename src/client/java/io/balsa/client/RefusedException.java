package io.balsa.client;

import io.balsa.LowLevel;
import io.balsa.client.delivery.Outcome;

/**
 * The request was refused and not carried out. Repeating it will not help until the cause is removed, such as a state
 * that has reached its quota. The message names the cause.
 */
public final class RefusedException extends RuntimeException {
    private final Outcome.Refusal refusal;

    public RefusedException(Outcome.Refusal refusal, String message) {
        super(message, null, false, false);
        this.refusal = refusal;
    }

    /** Returns the kind of the refusal. */
    @LowLevel
    public Outcome.Refusal refusal() {
        return refusal;
    }
}
