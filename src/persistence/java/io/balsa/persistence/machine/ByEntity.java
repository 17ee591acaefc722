package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Tables.Position;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Stores each event under its id and sequence number, so that a recovery is one scan. The events of a command form
 * groups, and the index has one row for each tag and entity type of a group. So a write never changes a row.
 */
final class ByEntity implements Layout {
    /** The most events of a group. A deletion rewrites the rows of its groups. */
    private static final int GROUP = 128;

    private final Table<Position, byte[]> events;
    private final Table<Listed, Listing> index;

    /** @param group the last offset of the group */
    record Listed(Index index, String name, long group) {}

    record Listing(List<Reference> events) {}

    record Reference(long offset, Position position) {}

    ByEntity(String name, Tables tables) {
        events = tables.declare(name + ".row", Position.class, byte[].class);
        index = tables.declare(name + ".index", Listed.class, Listing.class);
    }

    @Override
    public boolean accepts(Entry entry) {
        return entry.hasFewTags();
    }

    @Override
    public boolean collides(StoreView view, Stored kept) {
        Map<Listed, List<Reference>> rows = new LinkedHashMap<>();
        list(new EventRow(kept.offset(), kept), rows);
        return rows.keySet().stream().anyMatch(key -> index.get(view, key).isPresent());
    }

    @Override
    public void add(Store store, List<Stored> added) {
        Map<Listed, List<Reference>> rows = new LinkedHashMap<>();
        for (int at = 0; at < added.size(); at++) {
            Stored last = added.get(Math.min(added.size(), (at / GROUP + 1) * GROUP) - 1);
            EventRow row = new EventRow(last.offset(), added.get(at));
            events.putNew(store, row.stored().entry().position(), row.bytes());
            list(row, rows);
        }
        rows.forEach((key, references) -> index.put(store, key, new Listing(references)));
    }

    @Override
    public void remove(Store store, List<Stored> removed) {
        Map<Listed, List<Reference>> rows = new LinkedHashMap<>();
        for (Stored stored : removed) {
            list(at(store, stored.entry().position()), rows);
            events.delete(store, stored.entry().position());
        }
        rows.forEach((key, references) -> {
            List<Reference> rest =
                    new ArrayList<>(index.get(store, key).orElseThrow().events());
            rest.removeAll(references);
            if (rest.isEmpty()) {
                index.delete(store, key);
            } else {
                index.put(store, key, new Listing(rest));
            }
        });
    }

    /** An event that has one tag twice is listed once. */
    private static void list(EventRow row, Map<Listed, List<Reference>> rows) {
        Entry entry = row.stored().entry();
        Reference reference = new Reference(row.stored().offset(), entry.position());
        rows.computeIfAbsent(new Listed(Index.ENTITY_TYPE, entry.entityType(), row.group()), _ -> new ArrayList<>())
                .add(reference);
        for (String tag : entry.tags()) {
            List<Reference> tagged =
                    rows.computeIfAbsent(new Listed(Index.TAG, tag, row.group()), _ -> new ArrayList<>());
            if (tagged.isEmpty() || tagged.getLast().offset() != reference.offset()) {
                tagged.add(reference);
            }
        }
    }

    @Override
    public Stream<Stored> ofEntity(StoreView view, String persistenceId, long after, long through) {
        return rowsOf(view, persistenceId, after, through)
                .map(row -> EventRow.of(row).stored());
    }

    @Override
    public Stream<byte[]> rowsOf(StoreView view, String persistenceId, long after, long through) {
        return events.scan(view)
                .above(new Position(persistenceId, after))
                .through(new Position(persistenceId, through))
                .values();
    }

    @Override
    public Stream<Indexed> indexed(StoreView view, ReadIndex read) {
        return index.scan(view)
                .withLeading(read.index(), read.name())
                .above(new Listed(read.index(), read.name(), read.after()))
                .values()
                .flatMap(listing -> listing.events().stream())
                .filter(event -> event.offset() > read.after())
                .takeWhile(event -> event.offset() <= read.through())
                .map(event -> new Indexed(
                        event.offset(),
                        Entry.sliceOf(event.position().name()),
                        () -> at(view, event.position()).stored()));
    }

    private EventRow at(StoreView view, Position position) {
        return EventRow.of(events.get(view, position)
                .orElseThrow(
                        () -> new IllegalStateException("the index of " + events + " has the missing " + position)));
    }
}
