package io.balsa.coordination;

import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A cluster-wide map of strings. Reads see every write that was acknowledged before them. */
public final class SharedMap {
    private final KeyClient keys;
    private final String prefix;

    /**
     * A change of a key.
     *
     * @param value the new value; empty when it was removed or has expired
     * @param index never decreases. It is the same for all changes of one transaction, and for all values with which a
     *     watch begins. In a set this holds within each shard
     */
    public record Change(String key, Optional<String> value, long index) {}

    SharedMap(KeyClient keys, String prefix) {
        this.keys = keys;
        this.prefix = prefix;
    }

    /**
     * Returns a view of this map for values of a type, which are stored as JSON.
     *
     * @throws IllegalArgumentException when {@link Codecs#jackson()} cannot handle the type
     */
    public <V> TypedMap<V> as(Class<V> type) {
        return as(Codecs.jackson().<V>of(type, Codecs.Use.VALUE));
    }

    /** Returns a view of this map for the values of a codec, which must write text in UTF-8. */
    public <V> TypedMap<V> as(Codec<V> codec) {
        return new TypedMap<>(this, Objects.requireNonNull(codec, "codec"));
    }

    /** Returns a value, or empty when the key has none. */
    public Optional<String> get(String key) {
        return getting(key).await();
    }

    /** Asynchronous version of {@link #get}. */
    public CompletionStage<Optional<String>> getAsync(String key) {
        return getting(key).start();
    }

    /**
     * Returns all keys with their values, sorted, as they were at one moment during the call. In a set of shards, each
     * shard has its own moment.
     *
     * @throws io.balsa.client.UnavailableException also when the keys change faster than they can be read
     */
    public Map<String, String> entries() {
        return scanning().await();
    }

    /** Asynchronous version of {@link #entries}. */
    public CompletionStage<Map<String, String>> entriesAsync() {
        return scanning().start();
    }

    /** Stores a value that stays until it is replaced or removed, even if the previous value would have expired. */
    public void put(String key, String value) {
        putting(key, value).await();
    }

    /** Asynchronous version of {@link #put(String, String)}. */
    public CompletionStage<Void> putAsync(String key, String value) {
        return putting(key, value).start();
    }

    /**
     * Stores a value that is removed after some time, unless it is stored again.
     *
     * @param timeToLive at least one millisecond. It does not elapse while the cluster has no leader
     */
    public void put(String key, String value, Duration timeToLive) {
        putting(key, value, timeToLive).await();
    }

    /** Asynchronous version of {@link #put(String, String, Duration)}. */
    public CompletionStage<Void> putAsync(String key, String value, Duration timeToLive) {
        return putting(key, value, timeToLive).start();
    }

    /**
     * Stores a value that is removed when this process exits, or is paused or disconnected for longer than its time to
     * live. {@link Coordination#onLost} and the log report that. To have the value restored afterwards, use
     * {@link #register}.
     *
     * @throws io.balsa.client.SessionLostException when the session ends before the cluster answers. If the value was
     *     stored, it is removed
     */
    public void putWhileAlive(String key, String value) {
        puttingWhileAlive(key, value).await();
    }

    /** Asynchronous version of {@link #putWhileAlive}. */
    public CompletionStage<Void> putWhileAliveAsync(String key, String value) {
        return puttingWhileAlive(key, value).start();
    }

    /**
     * Calls {@link #putWhileAlive} now, and again whenever the session is lost or the key has no value, until the
     * returned object is closed. If it fails, the value is not kept; an earlier one may have been replaced.
     */
    public Registration register(String key, String value) {
        return Registration.of(keys, whileAlive(key, value)).await();
    }

    /** Asynchronous version of {@link #register}. */
    public CompletionStage<Registration> registerAsync(String key, String value) {
        return Registration.of(keys, whileAlive(key, value)).start();
    }

    /** Stores a value without expiry, if the key has none. Returns whether it was stored. */
    public boolean putIfAbsent(String key, String value) {
        return replacing(key, Optional.empty(), value).await();
    }

    /** Asynchronous version of {@link #putIfAbsent}. */
    public CompletionStage<Boolean> putIfAbsentAsync(String key, String value) {
        return replacing(key, Optional.empty(), value).start();
    }

    /**
     * Replaces a value if it equals the expected one. Returns whether it was replaced.
     *
     * <p>The new value <b>never expires</b>, even if the old one had a time to live or would have ended with its
     * program. {@link #replaceKeepingExpiry(String, String, String)} keeps the expiry.
     */
    public boolean replace(String key, String expected, String value) {
        return replacing(key, Optional.of(expected), value).await();
    }

    /** Asynchronous version of {@link #replace}. */
    public CompletionStage<Boolean> replaceAsync(String key, String expected, String value) {
        return replacing(key, Optional.of(expected), value).start();
    }

    /**
     * Replaces a value if it equals the expected one. The new value expires when the old one would have: at the same
     * time, with the same program, or never. Returns whether it was replaced.
     *
     * <p>Change a value of {@link #register} with {@link Registration#update} instead. A registration is unaware of a
     * value that this method stores: it does not remove that value on close, and restores the old one after a session
     * loss.
     *
     */
    public boolean replaceKeepingExpiry(String key, String expected, String value) {
        return keepingExpiry(key, Optional.of(expected), value).await();
    }

    /** Asynchronous version of {@link #replaceKeepingExpiry(String, String, String)}. */
    public CompletionStage<Boolean> replaceKeepingExpiryAsync(String key, String expected, String value) {
        return keepingExpiry(key, Optional.of(expected), value).start();
    }

    /**
     * Like {@link #replaceKeepingExpiry(String, String, String)}, but regardless of the current value. Returns false,
     * and stores nothing, if the key has no value.
     */
    public boolean replaceKeepingExpiry(String key, String value) {
        return keepingExpiry(key, Optional.empty(), value).await();
    }

    /** Asynchronous version of {@link #replaceKeepingExpiry(String, String)}. */
    public CompletionStage<Boolean> replaceKeepingExpiryAsync(String key, String value) {
        return keepingExpiry(key, Optional.empty(), value).start();
    }

    /** Removes a value. Returns whether there was one. */
    public boolean remove(String key) {
        return removing(key).await();
    }

    /** Asynchronous version of {@link #remove}. */
    public CompletionStage<Boolean> removeAsync(String key) {
        return removing(key).start();
    }

    /**
     * Calls a listener with the current value of a key, if it has one, and then with each change, once and in order.
     * The current value is delivered on the calling thread. If the cluster or a shard does not answer within {@code
     * raft.client.timeout}, this method logs a warning and returns, and the listener gets the value after the outage.
     * A program that must not start without the value can call {@link #get} first, which fails instead.
     *
     * <p>The nodes keep only recent changes. After a long interruption the listener gets the current value instead of
     * the changes that led to it.
     *
     * @param listener called on one thread at a time; exceptions that it throws are logged. Up to 32 listeners of a
     *     process run at the same time
     */
    public Watch watch(String key, Consumer<Change> listener) {
        return Watch.start(keys, range(key), listener);
    }

    /**
     * Asynchronous version of {@link #watch}. The stage completes when the listener has received the current value, so
     * it waits through an outage. Cancel it to end the watch before that.
     */
    public CompletionStage<Watch> watchAsync(String key, Consumer<Change> listener) {
        return Watch.startAsync(keys, range(key), listener);
    }

    /** Like {@link #watch}, but for all keys of the map. */
    public Watch watchAll(Consumer<Change> listener) {
        return Watch.start(keys, new Watch.Range(prefix, true, prefix.length()), listener);
    }

    /** Asynchronous version of {@link #watchAll}. */
    public CompletionStage<Watch> watchAllAsync(Consumer<Change> listener) {
        return Watch.startAsync(keys, new Watch.Range(prefix, true, prefix.length()), listener);
    }

    private Operation<Optional<String>> getting(String key) {
        return keys.query(new KvQuery.Get(bytes(key)))
                .map(reply -> reply.isOk() ? Optional.of(KeyClient.text(reply.value())) : Optional.empty());
    }

    private Operation<Map<String, String>> scanning() {
        return keys.context().reading(() -> keys.scan(KeyClient.bytes(prefix))).map(pairs -> {
            Map<String, String> entries = new TreeMap<>();
            pairs.forEach(pair -> entries.put(key(pair.key()), KeyClient.text(pair.value())));
            return entries;
        });
    }

    private Operation<Void> putting(String key, String value) {
        return keys.submit(new KvCommand.Put(bytes(key), KeyClient.bytes(value)))
                .map(stored -> null);
    }

    private Operation<Void> putting(String key, String value, Duration timeToLive) {
        return keys.submit(new KvCommand.PutExpiring(bytes(key), KeyClient.millis(timeToLive), KeyClient.bytes(value)))
                .map(stored -> null);
    }

    private Operation<Void> puttingWhileAlive(String key, String value) {
        return keys.submitInSession(whileAlive(key, value)).map(stored -> null);
    }

    private KvCommand.PutExpiring whileAlive(String key, String value) {
        return new KvCommand.PutExpiring(bytes(key), 0, KeyClient.bytes(value));
    }

    private Operation<Boolean> replacing(String key, Optional<String> expected, String value) {
        return keys.submit(
                        new KvCommand.CompareAndSet(bytes(key), expected.map(KeyClient::bytes), KeyClient.bytes(value)))
                .map(KvReply::isOk);
    }

    /** @param expected empty when any value may be replaced */
    private Operation<Boolean> keepingExpiry(String key, Optional<String> expected, String value) {
        KvCommand.PutKeepingExpiry put = new KvCommand.PutKeepingExpiry(bytes(key), KeyClient.bytes(value));
        return keys.submit(expected.map(KeyClient::bytes).map(put::ifEquals).orElse(put))
                .map(KvReply::isOk);
    }

    private Operation<Boolean> removing(String key) {
        return keys.submit(new KvCommand.Delete(bytes(key))).map(KvReply::isOk);
    }

    private Watch.Range range(String key) {
        return new Watch.Range(withPrefix(key), false, prefix.length());
    }

    private String withPrefix(String key) {
        return prefix + Objects.requireNonNull(key, "key");
    }

    private byte[] bytes(String key) {
        return KeyClient.bytes(withPrefix(key));
    }

    private String key(byte[] bytes) {
        return KeyClient.text(bytes).substring(prefix.length());
    }
}
