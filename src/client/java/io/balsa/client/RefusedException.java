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

    /** Returns the refusal of a session with a lifetime of its own, which needs named state machines. */
    static RefusedException withoutNamedMachines() {
        return new RefusedException(
                Outcome.Refusal.UNSUPPORTED,
                "the leader has no named state machines, or writes an old format: start the nodes with this version,"
                        + " and with Raft.start or CoordinationMachines.beside");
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
