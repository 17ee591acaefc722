package io.balsa.store;

import io.balsa.InternalApi;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * What one call of a user's machine gets of its keys. It copies all arrays, because a change of one would reach only
 * the replicas that still have the pair on the heap, and it fails once the call has ended.
 */
@InternalApi
public class StoreCall implements StoreView {
    private final SortedPairs pairs;
    private final int version;
    private final long generation;
    private final Thread thread = Thread.currentThread();
    private boolean ended;

    /** The keys that no stream has; null when there are none. */
    private KeyRange hidden;

    private StoreCall(SortedPairs pairs, int version, long generation) {
        this.pairs = pairs;
        this.version = version;
        this.generation = generation;
    }

    /** Runs code that may only read. */
    public static <T> T read(SortedPairs pairs, int version, long generation, Function<StoreView, T> code) {
        StoreCall call = new StoreCall(pairs, version, generation);
        try {
            return code.apply(call);
        } finally {
            call.end();
        }
    }

    /** Runs code that may write. */
    public static <T> T write(SortedPairs.Mutable pairs, int version, long generation, Function<Store, T> code) {
        Writing call = new Writing(pairs, version, generation);
        try {
            return code.apply(call);
        } finally {
            call.end();
        }
    }

    /** Makes the streams of a call leave some keys out, which Balsa keeps among those of the machine. */
    public static void hide(StoreView call, KeyRange keys) {
        ((StoreCall) call).hidden = keys;
    }

    /** Returns the pairs behind a call, with the hidden ones. */
    public static SortedPairs pairsOf(StoreView call) {
        return ((StoreCall) call).pairs;
    }

    /** Returns the pairs behind a call that may write, with the hidden ones. */
    public static SortedPairs.Mutable changingPairsOf(Store call) {
        return ((Writing) call).changed;
    }

    final void end() {
        ended = true;
    }

    final void requireRunning() {
        if (!thread.equals(Thread.currentThread()) || ended) {
            throw new IllegalStateException("a store and its streams may be used only in the call that got the store,"
                    + " and by its thread: keep neither in a field");
        }
    }

    @Override
    public final Optional<byte[]> get(byte[] key) {
        requireRunning();
        return Optional.ofNullable(pairs.find(key)).map(byte[]::clone);
    }

    @Override
    public final Stream<Entry> startingAt(byte[] from) {
        return stream(KeyRange.startingAt(from.clone()));
    }

    @Override
    public final Stream<Entry> range(byte[] from, byte[] to) {
        return stream(new KeyRange(from.clone(), Optional.of(to.clone()), false));
    }

    @Override
    public final Stream<Entry> rangeDescending(byte[] from, byte[] to) {
        return stream(new KeyRange(from.clone(), Optional.of(to.clone()), true));
    }

    @Override
    public final Stream<Entry> withPrefix(byte[] prefix) {
        return stream(KeyRange.withPrefix(prefix.clone()));
    }

    @Override
    public final Stream<Entry> withPrefixDescending(byte[] prefix) {
        return stream(KeyRange.withPrefix(prefix.clone()).reversed());
    }

    @Override
    public final int version() {
        return version;
    }

    @Override
    public final long generation() {
        return generation;
    }

    private Stream<Entry> stream(KeyRange range) {
        requireRunning();
        if (hidden == null || !hidden.endsAfter(range.from()) || !range.endsAfter(hidden.from())) {
            return copies(range);
        }
        Stream<Entry> below = copies(new KeyRange(range.from(), Optional.of(hidden.from()), range.descending()));
        Stream<Entry> above = copies(new KeyRange(hidden.to().orElseThrow(), range.to(), range.descending()));
        Iterator<Entry> both =
                (range.descending() ? Stream.concat(above, below) : Stream.concat(below, above)).iterator();
        return StreamSupport.stream(new Copies(both), false);
    }

    private Stream<Entry> copies(KeyRange range) {
        return StreamSupport.stream(new Copies(pairs.iterate(range)), false);
    }

    /** The entries of a stream. They are never split, so a parallel stream reads them on one thread. */
    private final class Copies extends Spliterators.AbstractSpliterator<Entry> {
        private final Iterator<Entry> entries;

        Copies(Iterator<Entry> entries) {
            super(Long.MAX_VALUE, ORDERED | NONNULL);
            this.entries = entries;
        }

        @Override
        public boolean tryAdvance(Consumer<? super Entry> action) {
            requireRunning();
            if (!entries.hasNext()) {
                return false;
            }
            Entry entry = entries.next();
            action.accept(new Entry(entry.key().clone(), entry.value().clone()));
            return true;
        }

        @Override
        public Spliterator<Entry> trySplit() {
            return null;
        }
    }

    /** The call of a command or of a migration. */
    private static final class Writing extends StoreCall implements Store {
        private final SortedPairs.Mutable changed;

        Writing(SortedPairs.Mutable pairs, int version, long generation) {
            super(pairs, version, generation);
            this.changed = pairs;
        }

        @Override
        public void put(byte[] key, byte[] value) {
            requireRunning();
            changed.exchange(key.clone(), value.clone());
        }

        @Override
        public void putNew(byte[] key, byte[] value) {
            requireRunning();
            changed.add(key.clone(), value.clone());
        }

        @Override
        public boolean delete(byte[] key) {
            requireRunning();
            return changed.exchange(key, null) != null;
        }
    }
}
