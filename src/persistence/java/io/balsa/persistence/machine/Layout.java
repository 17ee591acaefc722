package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The tables that hold the entries of an {@link EntityLog}, and their indexes by id, tag and entity type. */
interface Layout {

    /** An entry in an index. A query reads it only if it wants the slice. */
    record Indexed(long offset, int slice, Supplier<Stored> entry) {}

    /** Returns whether the indexes of this entry stay in proportion to it. */
    default boolean accepts(Entry entry) {
        return true;
    }

    /** Returns whether an entry with a kept offset would replace a row of another. */
    boolean collides(StoreView view, Stored kept);

    /** Stores entries whose offsets rise, and between which no other entry will lie. */
    void add(Store store, List<Stored> added);

    void remove(Store store, List<Stored> removed);

    /** Returns an entity's entries in a range of sequence numbers. */
    Stream<Stored> ofEntity(StoreView view, String persistenceId, long after, long through);

    /** Returns the entries of {@link #ofEntity} as the bytes of an {@link EventRow}. */
    default Stream<byte[]> rowsOf(StoreView view, String persistenceId, long after, long through) {
        return ofEntity(view, persistenceId, after, through).map(EventRow::bytesOf);
    }

    /** Returns the entries with the query's name and offsets, in all slices. */
    Stream<Indexed> indexed(StoreView view, ReadIndex read);
}
