package io.balsa.model;

import io.balsa.InternalApi;

/**
 * A set of shards that an operator has removed, from format level 6 on. Its name is never used again, because a node
 * that replays the log, or a client that knows the old count, could not tell the two sets apart.
 *
 * @param withData whether the operator has agreed to lose its data. If not, a node keeps a folder that is not empty
 */
@InternalApi
public record RemovedSet(ShardSet set, boolean withData) {
    /** The most sets that a cluster can remove. */
    public static final int MOST = 100;
}
