package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Tables.Position;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.List;
import java.util.stream.Stream;

/** Stores each entry under its offset. It holds durable states, and the events that version 1 has written. */
final class ByOffset implements Layout {
    private final Table<Long, Entry> entries;

    /** From a persistence id and a sequence number to the offset. */
    private final Table<Position, Long> byId;

    private final OffsetIndex byTag;
    private final OffsetIndex byType;

    ByOffset(String name, Tables tables) {
        entries = tables.declare(name, Long.class, Entry.class);
        byId = tables.declare(name + ".id", Position.class, Long.class);
        byTag = new OffsetIndex(name + ".tag", tables);
        byType = new OffsetIndex(name + ".type", tables);
    }

    @Override
    public boolean collides(StoreView view, Stored kept) {
        return entries.get(view, kept.offset()).isPresent();
    }

    @Override
    public void add(Store store, List<Stored> added) {
        for (Stored stored : added) {
            Entry entry = stored.entry();
            entries.put(store, stored.offset(), entry);
            byId.put(store, entry.position(), stored.offset());
            byType.add(store, entry.entityType(), stored.offset(), entry.slice());
            entry.tags().forEach(tag -> byTag.add(store, tag, stored.offset(), entry.slice()));
        }
    }

    @Override
    public void remove(Store store, List<Stored> removed) {
        for (Stored stored : removed) {
            Entry entry = stored.entry();
            entries.delete(store, stored.offset());
            byId.delete(store, entry.position());
            byType.remove(store, entry.entityType(), stored.offset());
            entry.tags().forEach(tag -> byTag.remove(store, tag, stored.offset()));
        }
    }

    @Override
    public Stream<Stored> ofEntity(StoreView view, String persistenceId, long after, long through) {
        if (through - after == 1) { // a durable state, which needs no scan
            return byId.get(view, new Position(persistenceId, through)).stream().map(offset -> at(view, offset));
        }
        return byId.scan(view)
                .above(new Position(persistenceId, after))
                .through(new Position(persistenceId, through))
                .values()
                .map(offset -> at(view, offset));
    }

    @Override
    public Stream<Indexed> indexed(StoreView view, ReadIndex read) {
        return (read.index() == Index.TAG ? byTag : byType)
                .between(view, read.name(), read.after(), read.through())
                .map(member -> new Indexed(member.offset(), member.slice(), () -> at(view, member.offset())));
    }

    private Stored at(StoreView view, long offset) {
        Entry entry = entries.get(view, offset)
                .orElseThrow(() -> new IllegalStateException("an index of " + entries + " has the missing " + offset));
        return new Stored(offset, entry);
    }
}
