package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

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

    /** No journal counts further than this from its base. */
    private static final long LONGEST_RUN = 1L << 40;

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

    /**
     * Reserves the offsets of a write, and returns the one before the first.
     *
     * @param seed returns a text that differs between journals, because a handler has no randomness of its own
     */
    long reserve(Store store, Supplier<String> seed, int count) {
        long before = newest(store);
        if (store.version() > 1 && counters.get(store, BASE).isEmpty()) {
            counters.put(store, BEFORE_GAP, before);
            before = Math.max(before, baseFrom(seed.get()));
            counters.put(store, BASE, before);
        }
        counters.put(store, NEWEST, before + count);
        return before;
    }

    private static long baseFrom(String seed) {
        return LOWEST_BASE
                + (UUID.nameUUIDFromBytes(seed.getBytes(UTF_8)).getLeastSignificantBits() & (LOWEST_BASE - 1));
    }

    /** Notes an offset that an import has kept. */
    void keep(Store store, long offset) {
        counters.put(store, NEWEST, Math.max(offset, counters.get(store, NEWEST).orElse(0L)));
    }

    /** Returns a lower offset if this one is not of this journal, even though it may lie below the newest. */
    Optional<Long> lastBeforeForeign(StoreView view, long offset) {
        if (view.version() > 1 && offset < -1024) { // that of a split event, which only newer plug-ins know
            return Optional.of(Long.MIN_VALUE);
        }
        return counters.get(view, BASE)
                .filter(base -> offset < base || (offset > base + LONGEST_RUN && offset < 2 * LOWEST_BASE))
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
