package io.balsa.store;

import io.balsa.InternalApi;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CancellationException;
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
    private volatile Optional<String> cancelled = Optional.empty();

    FrozenStore(SortedPairs pairs, EngineView base, EngineFailure failure) {
        this.pairs = pairs;
        this.base = base.retain();
        this.failure = failure;
    }

    SortedPairs pairs() {
        return new SortedPairs() {
            @Override
            public byte[] find(byte[] key) {
                requireWanted();
                return pairs.find(key);
            }

            @Override
            public Iterator<StoreView.Entry> iterate(KeyRange range) {
                requireWanted();
                return new MappedIterator(pairs.iterate(range), entry -> {
                    requireWanted();
                    return entry;
                });
            }
        };
    }

    /** Makes the next read fail with this reason. Any thread may call this. */
    public void cancel(String reason) {
        cancelled = Optional.of(reason);
    }

    /** @throws CancellationException after {@link #cancel} */
    public void requireWanted() {
        if (cancelled.isPresent()) {
            throw new CancellationException(cancelled.get());
        }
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
