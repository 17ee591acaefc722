package io.balsa.kv;

import io.balsa.kv.Expiries.Expiry;
import io.balsa.kv.KvReply.Change;
import io.balsa.kv.KvReply.Pair;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The state of the key-value machine: the pairs, which of them expire, and their newest changes. Every write goes
 * through this class, so that the three agree.
 */
final class KvState {
    private final Store pairs;
    private final Expiries expiries;
    private ChangeLog changes;

    /**
     * The replicated state at one index.
     *
     * @param lastChange index of the entry that was the last one to change a key
     */
    record Frozen(Store.Frozen pairs, List<Expiry> expiries, long lastChange) {}

    /**
     * @param lastChange index of the last change; the state knows all changes after it
     */
    KvState(Store pairs, Expiries expiries, long lastChange) {
        this.pairs = pairs;
        this.expiries = expiries;
        this.changes = new ChangeLog(lastChange);
    }

    int size() {
        return pairs.size();
    }

    /** Returns an upper estimate of the heap of the pairs and expiries. The changes are not replicated state. */
    long usedBytes() {
        return pairs.usedBytes() + expiries.usedBytes();
    }

    /** Returns the part of one key in {@link #usedBytes()}. */
    long usedBytes(byte[] key) {
        long expiry = expiries.has(key) ? Expiries.bytesOf(key) : 0;
        return expiry + pairs.get(key).map(value -> Store.bytesOf(key, value)).orElse(0L);
    }

    Optional<byte[]> get(byte[] key) {
        return pairs.get(key);
    }

    /** Returns the pairs from key {@code first} on, sorted. The state must not change during the iteration. */
    Iterator<Pair> from(byte[] first) {
        return pairs.from(first);
    }

    Expiries expiries() {
        return expiries;
    }

    ChangeLog changes() {
        return changes;
    }

    /** Forgets the changes up to {@code index}, which becomes the index of the last change. */
    void keepChangesAfter(long index) {
        changes = new ChangeLog(index);
    }

    /** Stores a value that does not expire. Returns whether the key had none. */
    boolean put(long index, byte[] key, byte[] value) {
        expiries.remove(key);
        return replace(index, key, value);
    }

    /** Stores a value that expires. Returns whether the key had none. */
    boolean put(long index, Expiry expiry, byte[] value) {
        expiries.put(expiry);
        return replace(index, expiry.key(), value);
    }

    /** Stores a value that expires when the present one would. Returns whether the key had none. */
    boolean replace(long index, byte[] key, byte[] value) {
        int before = pairs.size();
        pairs.put(key, value);
        changes.add(new Change(index, key, Optional.of(value)));
        return pairs.size() > before;
    }

    /** Removes a key. Returns whether it had a value. */
    boolean remove(long index, byte[] key) {
        if (!pairs.remove(key)) {
            return false;
        }
        expiries.remove(key);
        changes.add(new Change(index, key, Optional.empty()));
        return true;
    }

    /** Removes the values that expire up to log time {@code now}. */
    void expire(long index, long now) {
        expiries.takeUntil(now).forEach(key -> remove(index, key));
    }

    /** Removes the values that expire with a session. */
    void endSession(long index, long session) {
        expiries.takeOf(session).forEach(key -> remove(index, key));
    }

    /** Returns the current state, which stays the same when this one changes. */
    Frozen freeze() {
        return new Frozen(pairs.freeze(), expiries.all(), changes.last());
    }

    /** Returns the current state. It must be read before this one changes. */
    Frozen now() {
        return new Frozen(pairs.now(), expiries.all(), changes.last());
    }
}
