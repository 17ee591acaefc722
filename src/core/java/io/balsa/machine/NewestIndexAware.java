package io.balsa.machine;

import io.balsa.InternalApi;

/**
 * A state machine whose queries name an index of the log. A client can have an index that the cluster has not reached:
 * the cluster was restored from a backup, or set up anew. A machine cannot tell, because it sees only its own commands.
 */
@InternalApi
public interface NewestIndexAware {
    /** The server may lag, so any index may exist. */
    long UNKNOWN = Long.MAX_VALUE;

    /**
     * Sets the newest index that the sender of the next query can have from this cluster, or {@link #UNKNOWN}. It is
     * not part of the replicated state, and must not affect commands.
     */
    void newestIndex(long index);
}
