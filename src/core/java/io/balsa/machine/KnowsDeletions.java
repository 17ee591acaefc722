package io.balsa.machine;

import io.balsa.InternalApi;

/**
 * A state machine of Balsa's own that knows which of its commands only add data. Those need no purge. Every command of
 * another state machine counts as a deletion.
 */
@InternalApi
public interface KnowsDeletions {

    /** Returns whether the command at this index, which was applied last, may have deleted or overwritten anything. */
    boolean hasDeletedAt(long index);
}
