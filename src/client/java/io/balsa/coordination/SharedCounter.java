package io.balsa.coordination;

import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import java.util.concurrent.CompletionStage;

/** A cluster-wide counter. Each change is applied exactly once. */
public final class SharedCounter {
    private final KeyClient keys;
    private final byte[] key;

    SharedCounter(KeyClient keys, String name) {
        this.keys = keys;
        this.key = KeyClient.bytes(name);
    }

    /**
     * Returns the current value, 0 for a new counter.
     *
     * @throws NumberFormatException when a program has stored something else under this name
     */
    public long get() {
        return getting().await();
    }

    /** Asynchronous version of {@link #get}. */
    public CompletionStage<Long> getAsync() {
        return getting().start();
    }

    /**
     * Adds to the value, and returns the sum.
     *
     * @throws ArithmeticException when the sum does not fit into 64 bits; the value is unchanged
     */
    public long add(long amount) {
        return adding(amount).await();
    }

    /** Asynchronous version of {@link #add}. */
    public CompletionStage<Long> addAsync(long amount) {
        return adding(amount).start();
    }

    /** Adds one, and returns the sum. */
    public long increment() {
        return add(1);
    }

    /** Asynchronous version of {@link #increment}. */
    public CompletionStage<Long> incrementAsync() {
        return addAsync(1);
    }

    private Operation<Long> getting() {
        return keys.query(new KvQuery.Get(key))
                .map(reply -> reply.isOk() ? Long.parseLong(KeyClient.text(reply.value())) : 0);
    }

    private Operation<Long> adding(long amount) {
        return keys.submit(new KvCommand.Increment(key, amount)).map(reply -> Decoding.trusted(reply::number));
    }
}
