package io.balsa.store;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The first failure of one engine, on whatever thread. Every later use of the engine fails with it too, so a machine
 * that catches the exception gains nothing.
 */
final class EngineFailure {
    private final AtomicReference<RuntimeException> first = new AtomicReference<>();
    private final Runnable listener;

    /** @param listener is run once, on the thread that has met the failure */
    EngineFailure(Runnable listener) {
        this.listener = listener;
    }

    /** A call of the engine. */
    interface Call<T, E extends Exception> {
        T run() throws E;
    }

    /** Makes a call, unless an earlier one has failed. */
    <T, E extends Exception> T watch(Call<T, E> call) throws E {
        rethrow();
        try {
            return call.run();
        } catch (RuntimeException failure) {
            record(failure);
            throw failure;
        }
    }

    void record(RuntimeException failure) {
        if (first.compareAndSet(null, failure)) {
            listener.run();
        }
    }

    /** Makes all later calls fail, without telling the listener. */
    void cancel() {
        first.compareAndSet(null, new CancellationException("the state on disk was replaced or closed"));
    }

    Optional<RuntimeException> get() {
        return Optional.ofNullable(first.get());
    }

    boolean isNone() {
        return first.get() == null;
    }

    void rethrow() {
        RuntimeException failure = first.get();
        if (failure != null) {
            throw failure;
        }
    }
}
