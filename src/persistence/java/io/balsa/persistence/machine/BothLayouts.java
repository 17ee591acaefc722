package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The events of version 2: those that version 1 has written, followed by the newer ones.
 *
 * @param boundary returns the last offset of the older layout, or 0 if that has never had an event
 */
record BothLayouts(Layout older, Layout newer, ToLongFunction<StoreView> boundary) implements Layout {
    @Override
    public boolean accepts(Entry entry) {
        return newer.accepts(entry);
    }

    @Override
    public boolean collides(StoreView view, Stored kept) {
        return newer.collides(view, kept);
    }

    @Override
    public void add(Store store, List<Stored> added) {
        newer.add(store, added);
    }

    @Override
    public void remove(Store store, List<Stored> removed) {
        long last = boundary.applyAsLong(store);
        older.remove(store, removed.stream().filter(one -> one.offset() <= last).toList());
        newer.remove(store, removed.stream().filter(one -> one.offset() > last).toList());
    }

    @Override
    public Stream<Stored> ofEntity(StoreView view, String persistenceId, long after, long through) {
        return from(view, 0, layout -> layout.ofEntity(view, persistenceId, after, through));
    }

    @Override
    public Stream<byte[]> rowsOf(StoreView view, String persistenceId, long after, long through) {
        return from(view, 0, layout -> layout.rowsOf(view, persistenceId, after, through));
    }

    @Override
    public Stream<Indexed> indexed(StoreView view, ReadIndex read) {
        return from(view, Math.max(0, read.after()), layout -> layout.indexed(view, read));
    }

    private <T> Stream<T> from(StoreView view, long offset, Function<Layout, Stream<T>> read) {
        return offset < boundary.applyAsLong(view)
                ? Stream.concat(read.apply(older), read.apply(newer))
                : read.apply(newer);
    }
}
