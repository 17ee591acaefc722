package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Deleted;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.Ids;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Rows;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The entries of all entities, in the order of their commits. */
final class EntityLog {
    private final Table<String, Head> heads;

    /** From the offset of each entity's first entry to its persistence id. */
    private final Table<Long, String> ids;

    private final Offsets offsets;
    private final Layout layout;

    /**
     * What stays of an entity for ever.
     *
     * @param deleted the number up to which it has no entries; scans begin there, and so pass no removed keys
     */
    record Head(long highest, long deleted) {}

    /** A row of an index, with its entry if that is in the query's slices. */
    private record Candidate(long offset, Optional<Stored> stored) {}

    EntityLog(String name, Tables tables, Offsets offsets, Layout layout) {
        this.heads = tables.declare(name + ".head", String.class, Head.class);
        this.ids = tables.declare(name + ".first", Long.class, String.class);
        this.offsets = offsets;
        this.layout = layout;
    }

    List<Written> append(Store store, long generation, List<Write> writes) {
        boolean allowsGap = generation == store.generation() || generation == HistoryRequests.ANY_GENERATION;
        Map<String, Head> before = new LinkedHashMap<>();
        List<Entry> accepted = new ArrayList<>();
        List<Written> replies = new ArrayList<>();
        for (Write write : writes) {
            Head head = head(store, write.persistenceId());
            boolean follows = (allowsGap ? head.highest() <= write.after() : head.highest() == write.after())
                    && write.events().stream().allMatch(layout::accepts);
            if (follows) {
                before.put(write.persistenceId(), head);
                accepted.addAll(write.events());
            }
            replies.add(new Written(follows, head.highest()));
        }
        add(store, before, numbered(store, accepted));
        return replies;
    }

    /** A deletion keeps the tags of the state, so that queries by tag report it. */
    Written replace(Store store, Entry state) {
        String id = state.persistenceId();
        long highest = head(store, id).highest();
        boolean isAny = state.sequenceNr() == HistoryRequests.ANY_REVISION
                && state.value().isEmpty();
        if (!isAny && state.sequenceNr() != highest + 1) {
            return new Written(false, highest);
        }
        List<Stored> old = layout.ofEntity(store, id, highest - 1, highest).toList();
        if (!isAny || old.stream().anyMatch(stored -> stored.entry().value().isPresent())) {
            layout.remove(store, old);
            List<String> tags = state.value().isEmpty() && !old.isEmpty()
                    ? old.getFirst().entry().tags()
                    : state.tags();
            List<Stored> next = numbered(store, List.of(state.with(highest + 1, tags)));
            add(store, Map.of(id, new Head(highest, highest)), next);
        }
        return new Written(true, highest);
    }

    /** Replaces the tags of a deleted state with their digests. It keeps its revision and its offset. */
    void eraseTags(Store store, String persistenceId) {
        long highest = head(store, persistenceId).highest();
        for (Stored old :
                layout.ofEntity(store, persistenceId, highest - 1, highest).toList()) {
            List<String> digests =
                    old.entry().tags().stream().map(ErasedTags::digestOf).toList();
            layout.remove(store, List.of(old));
            layout.add(store, List.of(new Stored(old.offset(), old.entry().with(highest, digests))));
        }
    }

    /** Returns whether an entry of another journal can be stored, with its offset if that is kept. */
    boolean takes(StoreView view, Stored original, boolean keepsOffset) {
        return layout.accepts(original.entry())
                && !(keepsOffset
                        && (layout.collides(view, original)
                                || ids.get(view, original.offset()).isPresent()));
    }

    /** Gives entries the next offsets. */
    List<Stored> numbered(Store store, List<Entry> entries) {
        long offset = entries.isEmpty() ? 0 : offsets.reserve(store, () -> seedOf(entries.getFirst()), entries.size());
        List<Stored> numbered = new ArrayList<>();
        for (Entry entry : entries) {
            numbered.add(new Stored(++offset, entry));
        }
        return numbered;
    }

    /** The id of a writer is random, and a durable state has at least its time. */
    private static String seedOf(Entry first) {
        return first.writer() + first.timestamp() + first.persistenceId();
    }

    /** Stores entries, of which those of one entity are together, after the heads that their entities have. */
    void add(Store store, Map<String, Head> before, List<Stored> added) {
        layout.add(store, added);
        int first = 0;
        for (int next = 1; next <= added.size(); next++) {
            String id = added.get(first).entry().persistenceId();
            if (next == added.size() || !added.get(next).entry().persistenceId().equals(id)) {
                Head head = before.get(id);
                long highest = added.get(next - 1).entry().sequenceNr();
                advance(store, head, added.get(first), new Head(highest, head.deleted()));
                first = next;
            }
        }
    }

    /** Takes the number of an entry that is deleted already, and hides all entries before it. */
    void skip(Store store, Stored deleted) {
        Entry entry = deleted.entry();
        advance(store, head(store, entry.persistenceId()), deleted, new Head(entry.sequenceNr(), entry.sequenceNr()));
    }

    private void advance(Store store, Head before, Stored first, Head after) {
        String id = first.entry().persistenceId();
        if (before.highest() == 0) {
            ids.put(store, first.offset(), id);
        }
        heads.put(store, id, after);
    }

    Deleted delete(Store store, DeleteEvents delete) {
        Head head = head(store, delete.persistenceId());
        long through = Math.min(delete.through(), head.highest());
        if (through <= head.deleted()) {
            return new Deleted(true, through);
        }
        long reached = removeFirst(store, delete.persistenceId(), head.deleted(), through);
        heads.put(store, delete.persistenceId(), new Head(head.highest(), reached));
        return new Deleted(reached == through, through);
    }

    /** Removes the first entries in a range of sequence numbers, and returns the number that it has reached. */
    long removeFirst(Store store, String persistenceId, long after, long through) {
        FirstRows<Stored> step = select(layout.ofEntity(store, persistenceId, after, through));
        layout.remove(store, step.rows());
        return step.reached(EntityLog::numberOf, through);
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

    Offsets offsets() {
        return offsets;
    }

    Entries read(StoreView view, ReadEntity read) {
        Head head = head(view, read.persistenceId());
        long after = Math.max(read.after(), head.deleted());
        long through = Math.min(read.through(), head.highest());
        FirstRows<Stored> page =
                select(after < through ? layout.ofEntity(view, read.persistenceId(), after, through) : Stream.empty());
        long reached = page.reached(EntityLog::numberOf, Math.max(read.after(), through));
        return new Entries(page.rows(), reached, head.highest());
    }

    Rows read(StoreView view, ReadEvents read, boolean isErased) {
        Head head = head(view, read.persistenceId());
        long after = Math.max(read.after(), head.deleted());
        long through = Math.min(read.through(), head.highest());
        Stream<byte[]> rows =
                after < through ? layout.rowsOf(view, read.persistenceId(), after, through) : Stream.empty();
        FirstRows<byte[]> page = FirstRows.of(rows.iterator(), row -> row.length);
        long reached = page.reached(row -> numberOf(EventRow.of(row).stored()), Math.max(read.after(), through));
        return new Rows(page.rows(), reached, head.highest(), view.generation(), isErased);
    }

    boolean hasNews(StoreView view, String persistenceId, long after) {
        return head(view, persistenceId).highest() > after;
    }

    Entries read(StoreView view, ReadIndex read) {
        Optional<Long> beforeForeign = offsets.lastBeforeForeign(view, read.after());
        if (beforeForeign.isPresent()) {
            return new Entries(List.of(), read.after(), beforeForeign.get());
        }
        FirstRows<Candidate> page = FirstRows.of(
                candidates(ErasedTags.indexed(layout, view, read).iterator(), read),
                row -> row.stored().map(stored -> stored.entry().size()).orElse(0));
        List<Stored> items =
                page.rows().stream().flatMap(row -> row.stored().stream()).toList();
        long newest = offsets.newest(view);
        long end = Math.max(read.after(), Math.min(read.through(), newest));
        return new Entries(items, page.reached(Candidate::offset, end), newest);
    }

    /** Reads each entry on demand. A stream would read those of a whole row of the index at once. */
    private static Iterator<Candidate> candidates(Iterator<Layout.Indexed> index, ReadIndex read) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return index.hasNext();
            }

            @Override
            public Candidate next() {
                Layout.Indexed next = index.next();
                boolean isWanted = read.minSlice() <= next.slice() && next.slice() <= read.maxSlice();
                return new Candidate(
                        next.offset(), isWanted ? Optional.of(next.entry().get()) : Optional.empty());
            }
        };
    }

    /** Ignores the slices, so that it reads a row or two. The answer may then be an empty page that reaches further. */
    boolean hasNews(StoreView view, ReadIndex read) {
        return ErasedTags.indexed(layout, view, read).findFirst().isPresent();
    }

    Ids read(StoreView view, ReadIds read) {
        Stream<Table.Row<Long, String>> rows =
                ids.scan(view).above(read.after()).through(read.through()).rows();
        FirstRows<Table.Row<Long, String>> page =
                FirstRows.of(rows.iterator(), row -> row.value().length());
        long newest = offsets.newest(view);
        long end = Math.max(read.after(), Math.min(read.through(), newest));
        return new Ids(page.rows().stream().map(Table.Row::value).toList(), page.reached(Table.Row::key, end), newest);
    }

    boolean hasNews(StoreView view, ReadIds read) {
        return ids.scan(view).above(read.after()).keys().findFirst().isPresent();
    }

    private static FirstRows<Stored> select(Stream<Stored> entries) {
        return FirstRows.of(entries.iterator(), stored -> stored.entry().size());
    }

    private static long numberOf(Stored stored) {
        return stored.entry().sequenceNr();
    }
}
