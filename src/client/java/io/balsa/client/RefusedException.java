package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.OwnKeys;

/**
 * The request was refused and not executed. Retrying will not help until the cause is removed, such as a state that has
 * reached its quota. The message names the cause.
 */
public final class RefusedException extends RuntimeException {
    private final Outcome.Refusal refusal;

    public RefusedException(Outcome.Refusal refusal, String message) {
        super(message);
        this.refusal = refusal;
    }

    /** Returns the refusal of a cluster whose leader writes an older format than this client needs. */
    static RefusedException tooOld() {
        return new RefusedException(
                Outcome.Refusal.UNSUPPORTED,
                "the leader writes a format that is too old for this client: upgrade the nodes to this version");
    }

    /** Returns the refusal of a key or a lock whose tag belongs to another shard. */
    @InternalApi
    public static RefusedException foreignTag() {
        return new RefusedException(Outcome.Refusal.UNSUPPORTED, OwnKeys.FOREIGN_TAG + "; " + OwnKeys.USE_THE_SET);
    }

    /** Returns the kind of the refusal. */
    public Outcome.Refusal refusal() {
        return refusal;
    }
}
