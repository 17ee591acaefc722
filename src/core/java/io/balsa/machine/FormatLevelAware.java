package io.balsa.machine;

import io.balsa.InternalApi;

/**
 * A state machine whose replies or snapshots depend on the format level. Sessions keep replies as part of the
 * replicated state, so all replicas must produce the same ones, whatever version their node has.
 */
@InternalApi
public interface FormatLevelAware {

    /**
     * Sets the level at which the following commands are applied. Every replica gets this call at the same place of the
     * log.
     *
     * @param index index of the entry that sets the level; 0 for the level at which a log begins; for the level of a
     *     snapshot, which is restored after this call, the index of its last entry
     */
    void formatLevel(int level, long index);
}
