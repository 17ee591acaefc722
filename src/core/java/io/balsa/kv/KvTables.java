package io.balsa.kv;

import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.PairTree;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.StoreView;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;

/**
 * Where the key-value machine has its state: in three trees on the heap, or in three parts of its keys in the store.
 *
 * @param pairs the keys and values of the clients
 * @param expiries for each key that expires, when it does
 * @param schedule the same in the order in which they expire
 */
record KvTables<T extends SortedPairs>(T pairs, T expiries, T schedule) {
    private static final byte[][] PREFIXES = {{0}, {1}, {2}};

    static KvTables<PairTree> onHeap() {
        return new KvTables<>(new PairTree(), new PairTree(), new PairTree());
    }

    static KvTables<SortedPairs.Mutable> in(Space space) {
        return new KvTables<>(space.within(PREFIXES[0]), space.within(PREFIXES[1]), space.within(PREFIXES[2]));
    }

    static KvTables<SortedPairs> inView(SortedPairs space) {
        return new KvTables<>(space.within(PREFIXES[0]), space.within(PREFIXES[1]), space.within(PREFIXES[2]));
    }

    static KvTables<SortedPairs> freeze(KvTables<PairTree> trees) {
        return new KvTables<>(trees.pairs.freeze(), trees.expiries.freeze(), trees.schedule.freeze());
    }

    private List<T> all() {
        return List.of(pairs, expiries, schedule);
    }

    void copyTo(KvTables<? extends SortedPairs.Mutable> target) {
        for (int i = 0; i < PREFIXES.length; i++) {
            SortedPairs.Mutable table = target.all().get(i);
            all().get(i).iterate(KeyRange.ALL).forEachRemaining(entry -> table.exchange(entry.key(), entry.value()));
        }
    }

    /** Returns the hash that a {@link Space} with these tables has. Writes all keys and values to {@code pace}. */
    long hash(OutputStream pace) throws IOException {
        long sum = 0;
        for (int i = 0; i < PREFIXES.length; i++) {
            for (Iterator<StoreView.Entry> rest = all().get(i).iterate(KeyRange.ALL); rest.hasNext(); ) {
                StoreView.Entry entry = rest.next();
                byte[] key = Bytes.join(PREFIXES[i], entry.key());
                sum += Space.hashOf(key, entry.value());
                pace.write(key);
                pace.write(entry.value());
            }
        }
        return sum;
    }
}
