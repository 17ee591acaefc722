package io.balsa.persistence.projection;

import io.balsa.coordination.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What handlers have read from the store, and what they want to write there. An empty value is an absent key. */
final class Changes {
    /** The most keys of a transaction that several envelopes share. */
    private static final int MOST_KEYS = 400;

    private static final int MOST_OF_ONE = 999;

    private final Map<String, Optional<String>> reads = new HashMap<>();
    private final Map<String, Optional<String>> writes = new HashMap<>();
    private long characters;

    /** Returns the value that a key has after these changes, if they tell. */
    Optional<Optional<String>> find(String key) {
        return Optional.ofNullable(writes.getOrDefault(key, reads.get(key)));
    }

    void read(String key, Optional<String> value) {
        note(reads, key, value);
    }

    void write(String key, Optional<String> value) {
        note(writes, key, value);
    }

    /** Refuses a further key for one envelope. The offset takes the last condition and write of a transaction. */
    void requireRoomFor(String key, boolean isWrite) {
        Map<String, Optional<String>> keys = isWrite ? writes : reads;
        if (keys.size() >= MOST_OF_ONE && !keys.containsKey(key)) {
            throw new IllegalArgumentException("a handler may read and write " + MOST_OF_ONE
                    + " keys each for one envelope: keep more in each value");
        }
    }

    private void note(Map<String, Optional<String>> into, String key, Optional<String> value) {
        Optional<String> before = into.put(key, value);
        characters += length(value) + (before == null ? key.length() : -length(before));
    }

    private static int length(Optional<String> value) {
        return value.map(String::length).orElse(0);
    }

    /** Adds the changes of a later envelope, which has read only keys that these do not have. */
    void addAll(Changes later) {
        later.reads.forEach(this::read);
        later.writes.forEach(this::write);
    }

    /** Refuses the changes of one envelope if no transaction can hold them. */
    void requireWithin(long commandBytes) {
        if (characters > commandBytes) {
            throw new IllegalArgumentException("the keys and values of one envelope exceed raft.max-command-size:"
                    + " spread the view over smaller values");
        }
    }

    /** Leaves much room, because a character takes up to three bytes. */
    boolean fitWith(Changes later, long commandBytes) {
        return reads.size() + later.reads.size() <= MOST_KEYS
                && writes.size() + later.writes.size() <= MOST_KEYS
                && characters + later.characters <= commandBytes / 16;
    }

    void requireReads(Transaction transaction) {
        reads.forEach((key, value) ->
                value.ifPresentOrElse(text -> transaction.ifEquals(key, text), () -> transaction.ifAbsent(key)));
    }

    void addTo(Transaction transaction) {
        requireReads(transaction);
        writes.forEach((key, value) ->
                value.ifPresentOrElse(text -> transaction.put(key, text), () -> transaction.remove(key)));
    }

    /** Notes the values that the store has after these changes. */
    void tell(Changes known) {
        reads.forEach(known::read);
        writes.forEach(known::read);
    }

    long characters() {
        return characters;
    }
}
