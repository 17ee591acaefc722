package io.balsa.kv;

import io.balsa.kv.Expiries.Expiry;
import io.balsa.kv.KvReply.Change;
import io.balsa.store.SortedPairs;
import java.util.Optional;

/**
 * The state of the key-value machine: the pairs, which of them expire, and their newest changes. Every write goes
 * through this class, so that the three agree.
 */
final class KvState {
    private final KvTables<? extends SortedPairs> tables;
    private final SortedPairs.Mutable pairs;
    private final KvSizes sizes;
    private final Expiries expiries;
    private ChangeLog changes;
    private long lastDeletion;

    /** Creates an empty state in empty tables. */
    KvState(KvTables<? extends SortedPairs.Mutable> tables) {
        this(tables, new KvSizes(), new Expiries.Totals(), 0);
    }

    /**
     * @param sizes of the pairs in the tables
     * @param lastChange index of the last change; the state knows all changes after it
     */
    KvState(KvTables<? extends SortedPairs.Mutable> tables, KvSizes sizes, Expiries.Totals expiring, long lastChange) {
        this.tables = tables;
        this.pairs = tables.pairs();
        this.sizes = sizes;
        this.expiries = new Expiries(tables, expiring);
        this.changes = new ChangeLog(lastChange);
    }

    /** Returns the sizes of the pairs, without their expiries. */
    KvSizes sizes() {
        return sizes;
    }

    /** Returns an upper estimate of the heap of the pairs and expiries. The changes are not replicated state. */
    long usedBytes() {
        return sizes.heapBytes() + expiries.totals().sizes().heapBytes();
    }

    /** Returns what the pairs and expiries count towards the quota on disk. */
    long storedBytes() {
        return sizes.diskBytes() + expiries.totals().sizes().diskBytes();
    }

    /** Returns the part of one key in {@link #usedBytes()}. */
    long usedBytes(byte[] key) {
        return (expiries.has(key) ? KvSizes.ofExpiry(key) : 0) + KvSizes.ofPair(key, pairs.find(key));
    }

    Optional<byte[]> get(byte[] key) {
        return Optional.ofNullable(pairs.find(key));
    }

    /** Returns all tables for reading. */
    KvTables<? extends SortedPairs> tables() {
        return tables;
    }

    Expiries expiries() {
        return expiries;
    }

    ChangeLog changes() {
        return changes;
    }

    /** Returns the last index at which this object has removed or replaced a value. */
    long lastDeletion() {
        return lastDeletion;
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
        boolean created = load(key, value);
        lastDeletion = created ? lastDeletion : index;
        changes.add(new Change(index, key, Optional.of(value)));
        return created;
    }

    /**
     * Sets a value without recording a change. Returns whether the key had none.
     *
     * @param value null to remove the key
     */
    boolean load(byte[] key, byte[] value) {
        byte[] before = pairs.exchange(key, value);
        sizes.changePair(key, before, value);
        return before == null;
    }

    /** Removes a key. Returns whether it had a value. */
    boolean remove(long index, byte[] key) {
        if (load(key, null)) {
            return false;
        }
        lastDeletion = index;
        expiries.remove(key);
        changes.add(new Change(index, key, Optional.empty()));
        return true;
    }

    /** Removes the values that expire up to log time {@code now}. */
    void expire(long index, long now) {
        expiries.takeUntil(now, key -> remove(index, key));
    }

    /** Removes the values that expire with a session. */
    void endSession(long index, long session) {
        expiries.takeOf(session, key -> remove(index, key));
    }
}
