package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Deleted;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.Ids;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.OffsetIndex.Member;
import io.balsa.persistence.machine.Tables.Position;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The entries of all entities in the order of their commit, with indexes. Entries are stored under their offset, so
 * that the engine appends the large values, and only the small rows of the indexes arrive out of order.
 */
final class EntityLog {
    /** The most rows that a page examines, and the most events that a command deletes. */
    private static final int MOST_ROWS = 1000;

    /** The bytes of a page, or of a step of a deletion, unless a single entry is larger. */
    private static final int MOST_BYTES = 256 * 1024;

    private static final String NEWEST = "newest";

    private final Table<Long, Entry> entries;
    private final Table<String, Head> heads;
    private final Table<String, Long> counters;

    /** From a persistence id and a sequence number to the offset. */
    private final Table<Position, Long> byId;

    private final OffsetIndex byTag;
    private final OffsetIndex byType;

    /** From the offset of each entity's first entry to its persistence id. */
    private final Table<Long, String> ids;

    /**
     * What stays of an entity for ever.
     *
     * @param deleted the number up to which it has no entries; scans begin there, and so pass no removed keys
     */
    record Head(long highest, long deleted) {}

    /** A row of an index, at the position by which its query counts. */
    private record Candidate<T>(long position, Optional<T> item, int size) {}

    private record Selection<T>(List<T> items, long reached) {}

    EntityLog(String name, Tables tables) {
        entries = tables.declare(name, Long.class, Entry.class);
        heads = tables.declare(name + ".head", String.class, Head.class);
        counters = tables.declare(name + ".counter", String.class, Long.class);
        byId = tables.declare(name + ".id", Position.class, Long.class);
        byTag = new OffsetIndex(name + ".tag", tables);
        byType = new OffsetIndex(name + ".type", tables);
        ids = tables.declare(name + ".first", Long.class, String.class);
    }

    Written append(Store store, Append append) {
        Entry first = append.events().get(0);
        Head head = head(store, first.persistenceId());
        boolean allowsGap =
                append.generation() == store.generation() || append.generation() == HistoryRequests.ANY_GENERATION;
        boolean follows = allowsGap ? first.sequenceNr() > head.highest() : first.sequenceNr() - 1 == head.highest();
        if (follows) {
            add(store, head, append.events());
        }
        return new Written(follows, head.highest());
    }

    /** A deletion keeps the tags of the state, so that queries by tag report it. */
    Written replace(Store store, Entry state) {
        Head head = head(store, state.persistenceId());
        boolean isAny = state.sequenceNr() == HistoryRequests.ANY_REVISION
                && state.value().isEmpty();
        if (!isAny && state.sequenceNr() != head.highest() + 1) {
            return new Written(false, head.highest());
        }
        Optional<Stored> old = byId.get(store, new Position(state.persistenceId(), head.highest()))
                .map(offset -> at(store, offset));
        if (!isAny || old.flatMap(stored -> stored.entry().value()).isPresent()) {
            old.ifPresent(stored -> remove(store, stored));
            List<String> tags = state.value().isEmpty() && old.isPresent()
                    ? old.get().entry().tags()
                    : state.tags();
            add(store, new Head(head.highest(), head.highest()), List.of(state.with(head.highest() + 1, tags)));
        }
        return new Written(true, head.highest());
    }

    private void add(Store store, Head head, List<Entry> added) {
        long offset = newest(store);
        Entry last = added.get(added.size() - 1);
        if (head.highest() == 0) {
            ids.put(store, offset + 1, last.persistenceId());
        }
        for (Entry entry : added) {
            entries.put(store, ++offset, entry);
            byId.put(store, new Position(entry.persistenceId(), entry.sequenceNr()), offset);
            byType.add(store, entry.entityType(), offset, entry.slice());
            for (String tag : entry.tags()) {
                byTag.add(store, tag, offset, entry.slice());
            }
        }
        heads.put(store, last.persistenceId(), new Head(last.sequenceNr(), head.deleted()));
        counters.put(store, NEWEST, offset);
    }

    Deleted delete(Store store, DeleteEvents delete) {
        Head head = head(store, delete.persistenceId());
        long through = Math.min(delete.through(), head.highest());
        if (through <= head.deleted()) {
            return new Deleted(true, through);
        }
        Selection<Stored> step = select(ofEntity(store, delete.persistenceId(), head.deleted(), through), through);
        step.items().forEach(stored -> remove(store, stored));
        heads.put(store, delete.persistenceId(), new Head(head.highest(), step.reached()));
        return new Deleted(step.reached() == through, through);
    }

    private void remove(Store store, Stored stored) {
        Entry entry = stored.entry();
        entries.delete(store, stored.offset());
        byId.delete(store, new Position(entry.persistenceId(), entry.sequenceNr()));
        byType.remove(store, entry.entityType(), stored.offset());
        entry.tags().forEach(tag -> byTag.remove(store, tag, stored.offset()));
    }

    Head head(StoreView view, String persistenceId) {
        return heads.get(view, persistenceId).orElse(new Head(0, 0));
    }

    /** Returns the entities in the order of their ids, from the one after this on. */
    Stream<Table.Row<String, Head>> headsAfter(StoreView view, Optional<String> persistenceId) {
        return persistenceId
                .map(heads.scan(view)::above)
                .orElse(heads.scan(view))
                .rows();
    }

    /** Offsets continue above the generation, so that none of a lost history is used again. */
    private long newest(StoreView view) {
        return Math.max(counters.get(view, NEWEST).orElse(0L), view.generation());
    }

    Entries read(StoreView view, ReadEntity read) {
        Head head = head(view, read.persistenceId());
        long after = Math.max(read.after(), head.deleted());
        long through = Math.min(read.through(), head.highest());
        Selection<Stored> page =
                select(ofEntity(view, read.persistenceId(), after, through), Math.max(read.after(), through));
        return new Entries(page.items(), page.reached(), head.highest());
    }

    boolean hasNews(StoreView view, ReadEntity read) {
        return head(view, read.persistenceId()).highest() > read.after();
    }

    private Stream<Candidate<Stored>> ofEntity(StoreView view, String persistenceId, long after, long through) {
        return byId.scan(view)
                .above(new Position(persistenceId, after))
                .through(new Position(persistenceId, through))
                .rows()
                .map(row -> candidate(view, row.key().number(), row.value()));
    }

    Entries read(StoreView view, ReadIndex read) {
        long newest = newest(view);
        Function<Member, Candidate<Stored>> inSlices =
                row -> read.minSlice() <= row.slice() && row.slice() <= read.maxSlice()
                        ? candidate(view, row.offset(), row.offset())
                        : new Candidate<>(row.offset(), Optional.empty(), 0);
        Selection<Stored> page =
                select(rowsOf(view, read).map(inSlices), Math.max(read.after(), Math.min(read.through(), newest)));
        return new Entries(page.items(), page.reached(), newest);
    }

    /** Ignores the slices, so that it reads a row or two. The answer may then be an empty page that reaches further. */
    boolean hasNews(StoreView view, ReadIndex read) {
        return rowsOf(view, read).findFirst().isPresent();
    }

    private Stream<Member> rowsOf(StoreView view, ReadIndex read) {
        return (read.index() == Index.TAG ? byTag : byType).between(view, read.name(), read.after(), read.through());
    }

    Ids read(StoreView view, ReadIds read) {
        long newest = newest(view);
        Stream<Candidate<String>> candidates = ids.scan(view)
                .above(read.after())
                .through(read.through())
                .rows()
                .map(row -> new Candidate<>(
                        row.key(), Optional.of(row.value()), row.value().length()));
        Selection<String> page = select(candidates, Math.max(read.after(), Math.min(read.through(), newest)));
        return new Ids(page.items(), page.reached(), newest);
    }

    boolean hasNews(StoreView view, ReadIds read) {
        return ids.scan(view).above(read.after()).keys().findFirst().isPresent();
    }

    private Candidate<Stored> candidate(StoreView view, long position, long offset) {
        Stored stored = at(view, offset);
        return new Candidate<>(position, Optional.of(stored), stored.entry().size());
    }

    private Stored at(StoreView view, long offset) {
        Entry entry = entries.get(view, offset)
                .orElseThrow(() -> new IllegalStateException("an index of " + entries + " has the missing " + offset));
        return new Stored(offset, entry);
    }

    /** Takes the first candidates within the limits, and at least one. If it takes all, it has reached the end. */
    private static <T> Selection<T> select(Stream<Candidate<T>> candidates, long end) {
        List<T> items = new ArrayList<>();
        long reached = 0;
        long bytes = 0;
        Iterator<Candidate<T>> rest = candidates.iterator();
        for (int rows = 1; rest.hasNext(); rows++) {
            Candidate<T> next = rest.next();
            bytes += next.size();
            if (rows > MOST_ROWS || (bytes > MOST_BYTES && !items.isEmpty())) {
                return new Selection<>(items, reached);
            }
            next.item().ifPresent(items::add);
            reached = next.position();
        }
        return new Selection<>(items, end);
    }
}
