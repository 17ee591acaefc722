package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Compares several keys and writes several, atomically: either all conditions hold and all writes are applied, or
 * nothing is changed. Keys are those of the key-value store: {@code flags/beta} is the key {@code beta} of the map
 * {@code flags}. A transaction has at most 1000 conditions and 1000 writes.
 */
public final class Transaction {
    private final KeyClient keys;
    private final List<KvCommand.Condition> conditions = new ArrayList<>();
    private final List<KvCommand> writes = new ArrayList<>();

    Transaction(KeyClient keys) {
        this.keys = keys;
    }

    /** Requires that a key has this value. */
    public Transaction ifEquals(String key, String value) {
        conditions.add(new KvCommand.Condition(KeyClient.bytes(key), Optional.of(KeyClient.bytes(value))));
        return this;
    }

    /** Requires that a key has no value. */
    public Transaction ifAbsent(String key) {
        conditions.add(new KvCommand.Condition(KeyClient.bytes(key), Optional.empty()));
        return this;
    }

    /** Stores a value without expiry, even if the previous value would have expired. */
    public Transaction put(String key, String value) {
        writes.add(new KvCommand.Put(KeyClient.bytes(key), KeyClient.bytes(value)));
        return this;
    }

    /** Stores a value that is removed after some time; see {@link SharedMap#put(String, String, Duration)}. */
    public Transaction put(String key, String value, Duration timeToLive) {
        writes.add(
                new KvCommand.PutExpiring(KeyClient.bytes(key), KeyClient.millis(timeToLive), KeyClient.bytes(value)));
        return this;
    }

    /**
     * Requires that a key has a value, and replaces it; see {@link SharedMap#replaceKeepingExpiry(String, String)}.
     * Like every condition, this one applies to the state before the transaction. If an earlier write of the
     * transaction removes the key, it stays removed.
     */
    public Transaction replaceKeepingExpiry(String key, String value) {
        writes.add(new KvCommand.PutKeepingExpiry(KeyClient.bytes(key), KeyClient.bytes(value)));
        return this;
    }

    /** Removes a value, if there is one. */
    public Transaction remove(String key) {
        writes.add(new KvCommand.Delete(KeyClient.bytes(key)));
        return this;
    }

    /**
     * Executes the transaction exactly once.
     *
     * @return whether all conditions held
     * @throws IllegalArgumentException when there are too many conditions or writes, or, in a set, when two keys
     *     do not have the same tag
     */
    public boolean commit() {
        return committing().await();
    }

    /** Asynchronous version of {@link #commit}. */
    public CompletionStage<Boolean> commitAsync() {
        return committing().start();
    }

    /** Does {@link #commit} to its end, also when the thread is interrupted. The thread keeps the interrupt. */
    @InternalApi
    public boolean commitUninterruptibly() {
        return committing().awaitUninterruptibly();
    }

    private Operation<Boolean> committing() {
        int most = KvCommand.Transaction.MAX_PARTS;
        if (conditions.size() > most || writes.size() > most) {
            throw new IllegalArgumentException("a transaction has " + conditions.size() + " conditions and "
                    + writes.size() + " writes, and at most " + most + " of each are allowed: divide it");
        }
        return keys.submit(new KvCommand.Transaction(conditions, writes)).map(KvReply::isOk);
    }
}
