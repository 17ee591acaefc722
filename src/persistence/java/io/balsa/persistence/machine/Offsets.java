package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.Optional;
import java.util.UUID;

/**
 * Counts the offsets of a history, so that an offset never means another entry.
 *
 * <p>The first write of version 2 jumps to a base that is peculiar to this journal. The offsets of other journals then
 * lie in the gap below that base, or far beyond the end, and stay there while this one grows. Offsets also continue
 * above the generation, which is higher than any base, so that none of a lost history is used again.
 */
final class Offsets {
    /** Bases lie between this and its double: above the sequences of databases, and below the dates of generations. */
    static final long LOWEST_BASE = 1L << 49;

    private static final String NEWEST = "newest";
    private static final String BEFORE_GAP = "before-gap";
    private static final String BASE = "base";
    private static final String OF_VERSION_1 = "of-version-1";

    private final Table<String, Long> counters;

    Offsets(String name, Tables tables) {
        counters = tables.declare(name + ".counter", String.class, Long.class);
    }

    long newest(StoreView view) {
        return Math.max(counters.get(view, NEWEST).orElse(0L), view.generation());
    }

    boolean isUnused(StoreView view) {
        return counters.get(view, NEWEST).isEmpty();
    }

    /** Reserves the offsets of a write, and returns the one before the first. */
    long reserve(Store store, Entry first, int count) {
        long before = newest(store);
        if (store.version() > 1 && counters.get(store, BASE).isEmpty()) {
            counters.put(store, BEFORE_GAP, before);
            before = Math.max(before, baseFrom(first));
            counters.put(store, BASE, before);
        }
        counters.put(store, NEWEST, before + count);
        return before;
    }

    /** A handler has no randomness of its own, but the writer's id and time differ between journals. */
    private static long baseFrom(Entry first) {
        byte[] seed = (first.writer() + first.timestamp() + first.persistenceId()).getBytes(UTF_8);
        return LOWEST_BASE + (UUID.nameUUIDFromBytes(seed).getLeastSignificantBits() & (LOWEST_BASE - 1));
    }

    /** Notes an offset that an import has kept. */
    void keep(Store store, long offset) {
        counters.put(store, NEWEST, Math.max(offset, counters.get(store, NEWEST).orElse(0L)));
    }

    /** Returns the offset before the gap, if this one lies in the gap. */
    Optional<Long> beforeGapWith(StoreView view, long offset) {
        return counters.get(view, BASE)
                .filter(base -> offset < base)
                .flatMap(_ -> counters.get(view, BEFORE_GAP))
                .filter(before -> before < offset);
    }

    void endVersion1(Store store) {
        counters.get(store, NEWEST).ifPresent(last -> counters.put(store, OF_VERSION_1, last));
    }

    /** Returns the last offset that version 1 has written, or 0. */
    long lastOfVersion1(StoreView view) {
        return counters.get(view, OF_VERSION_1).orElse(0L);
    }
}
