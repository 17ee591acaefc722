package io.balsa.role.read;

import io.balsa.InternalApi;

/** A linearizable read that waits for its read index. */
@InternalApi
public interface ReadAwaitingIndex {
    /** Answers the read from a state in which everything up to {@code readIndex} is applied. */
    void read(long readIndex);

    /** Refuses the read, because no read index is known. */
    void refuse();
}
