package io.balsa.store;

import io.balsa.InternalApi;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The keys and values of all machines between two commands. Any thread may read them until {@link #close}, which lets
 * the engine drop what only they need.
 */
@InternalApi
public final class FrozenStore implements AutoCloseable {
    private final SortedPairs pairs;
    private final EngineView base;
    private final EngineFailure failure;
    private final AtomicBoolean closed = new AtomicBoolean();

    FrozenStore(SortedPairs pairs, EngineView base, EngineFailure failure) {
        this.pairs = pairs;
        this.base = base.retain();
        this.failure = failure;
    }

    SortedPairs pairs() {
        return pairs;
    }

    /** Returns false when the engine has failed or was replaced, so that a reader may have missed something. */
    public boolean isSound() {
        return failure.isNone();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            base.release();
        }
    }
}
