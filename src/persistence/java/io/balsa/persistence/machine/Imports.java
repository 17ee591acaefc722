package io.balsa.persistence.machine;

import io.balsa.persistence.machine.EntityLog.Head;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.ImportRequests.BeginCopy;
import io.balsa.persistence.machine.ImportRequests.BeginImport;
import io.balsa.persistence.machine.ImportRequests.Copied;
import io.balsa.persistence.machine.ImportRequests.CopyEntries;
import io.balsa.persistence.machine.ImportRequests.DiscardImport;
import io.balsa.persistence.machine.ImportRequests.EndCopy;
import io.balsa.persistence.machine.ImportRequests.EndImport;
import io.balsa.persistence.machine.ImportRequests.IsClosed;
import io.balsa.persistence.machine.ImportRequests.ReadBack;
import io.balsa.persistence.machine.ImportRequests.ReadCopied;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes the entities of another journal. It remembers each copy, so that no later import adds to an entity that has run
 * or was erased since.
 */
final class Imports {
    private static final String OPEN = "open";

    /** Stands for the number of copies while they are being removed. */
    private static final long DISCARDING = -1;

    private final Table<String, Copied> copies;

    /** Has the row {@link #OPEN}, with the number of copies, while the journal's first import is unfinished. */
    private final Table<String, Long> first;

    private final EntityLog events;
    private final EntityLog states;
    private final SnapshotTables snapshots;

    Imports(Tables tables, EntityLog events, EntityLog states, SnapshotTables snapshots) {
        this.copies = tables.declare("import.copy", String.class, Copied.class);
        this.first = tables.declare("import", String.class, Long.class);
        this.events = events;
        this.states = states;
        this.snapshots = snapshots;
    }

    DiskHandlers addedTo(DiskHandlers handlers) {
        return handlers.onCommand(BeginImport.class, (store, _) -> begin(store))
                .onCommand(EndImport.class, this::end)
                .onCommand(DiscardImport.class, (store, _) -> discard(store))
                .onCommand(BeginCopy.class, (store, begin) -> beginCopy(store, begin.persistenceId()))
                .onCommand(CopyEntries.class, this::copy)
                .onCommand(EndCopy.class, this::endCopy)
                .onQuery(ReadIndex.class, this::read)
                .onQuery(IsClosed.class, (view, _) -> isOpen(view))
                .onQuery(ReadCopied.class, (view, read) -> copies.get(view, read.persistenceId()))
                .onQuery(ReadBack.class, (view, back) -> of(back.read().kind()).read(view, back.read()));
    }

    boolean isOpen(StoreView view) {
        return first.get(view, OPEN).isPresent();
    }

    /** Continues at the end of the imported entries if the other journal has deleted the entry of a later offset. */
    private Entries read(StoreView view, ReadIndex read) {
        EntityLog history = of(read.kind());
        Entries page = history.read(new Histories(events, states, this::isOpen).open(view), read);
        boolean isOld = page.reached() > page.newest()
                && 0 < read.after()
                && read.after() < Offsets.LOWEST_BASE
                && copies.get(view, ImportRequests.OLD_OFFSETS)
                        .flatMap(Copied::digest)
                        .equals(Optional.of(ImportRequests.VALID));
        return isOld ? history.read(view, after(page.newest(), read)) : page;
    }

    private static ReadIndex after(long offset, ReadIndex read) {
        return new ReadIndex(
                read.kind(), read.index(), read.name(), read.minSlice(), read.maxSlice(), offset, read.through());
    }

    private boolean begin(Store store) {
        if (!isOpen(store)
                && events.offsets().isUnused(store)
                && states.offsets().isUnused(store)
                && snapshots.isEmpty(store)
                && copies.scan(store).keys().findAny().isEmpty()) {
            first.put(store, OPEN, 0L);
        }
        return isOpen(store);
    }

    private boolean isDiscarding(StoreView view) {
        return first.get(view, OPEN).equals(Optional.of(DISCARDING));
    }

    /** The journal was empty before its first import, so all keys go. */
    private boolean discard(Store store) {
        if (!isOpen(store)) {
            return true;
        }
        first.delete(store, OPEN);
        FirstRows<StoreView.Entry> step =
                FirstRows.of(store.withPrefix(new byte[0]).iterator(), row -> row.value().length);
        step.rows().forEach(row -> store.delete(row.key()));
        if (!step.isAll()) {
            first.put(store, OPEN, DISCARDING);
        }
        return step.isAll();
    }

    private Optional<Long> end(Store store, EndImport end) {
        if (isDiscarding(store)
                || first.get(store, OPEN)
                        .filter(count -> count != end.entities())
                        .isPresent()) {
            return Optional.empty();
        }
        first.delete(store, OPEN);
        return Optional.of(events.offsets().newest(store));
    }

    private Optional<Copied> beginCopy(Store store, String id) {
        Optional<Copied> known = copies.get(store, id);
        if (isDiscarding(store)) {
            return Optional.empty();
        } else if (known.isPresent()) {
            return known.filter(copy -> copy.digest().isPresent() || copy.equals(unfinished(store, id)));
        }
        Copied copy = unfinished(store, id);
        if (copy.highest() > 0
                || copy.revision() > 0
                || snapshots.highest(store, id).isPresent()) {
            return Optional.empty();
        }
        copies.put(store, id, copy);
        first.get(store, OPEN).ifPresent(count -> first.put(store, OPEN, count + 1));
        return Optional.of(copy);
    }

    /** Returns what the row of an unfinished copy is, unless something else has written the entity. */
    private Copied unfinished(StoreView view, String id) {
        return new Copied(events.head(view, id).highest(), states.head(view, id).highest(), Optional.empty());
    }

    private boolean copy(Store store, CopyEntries copy) {
        Entry entry = copy.entries().getFirst().entry();
        String id = entry.persistenceId();
        EntityLog history = of(copy.kind());
        long highest = history.head(store, id).highest();
        boolean follows = copy.kind() == Kind.EVENTS ? entry.sequenceNr() > highest : highest == 0;
        boolean fits = copy.entries().stream().allMatch(one -> history.takes(store, one, keepsOffset(store, one)));
        if (!follows
                || !fits
                || isDiscarding(store)
                || !copies.get(store, id).equals(Optional.of(unfinished(store, id)))) {
            return false;
        }
        copy.entries().forEach(stored -> add(store, copy, stored));
        copies.put(store, id, unfinished(store, id));
        return true;
    }

    private boolean keepsOffset(StoreView view, Stored original) {
        return original.offset() != ImportRequests.NO_OFFSET && isOpen(view);
    }

    /** Each entry forms its own group, because those of other entities may get the offsets in between. */
    private void add(Store store, CopyEntries copy, Stored original) {
        EntityLog history = of(copy.kind());
        Entry entry = original.entry();
        Stored stored = original;
        if (keepsOffset(store, original)) {
            history.offsets().keep(store, original.offset());
        } else {
            stored = new Stored(history.offsets().reserve(store, copy::attempt, 1) + 1, entry);
        }
        if (entry.value().isEmpty()) {
            history.skip(store, stored);
        } else {
            Head head = history.head(store, entry.persistenceId());
            Head before = copy.kind() == Kind.EVENTS ? head : new Head(0, entry.sequenceNr() - 1);
            history.add(store, Map.of(entry.persistenceId(), before), List.of(stored));
        }
    }

    private Void endCopy(Store store, EndCopy end) {
        copies.get(store, end.persistenceId())
                .map(copy -> new Copied(copy.highest(), copy.revision(), Optional.of(end.digest())))
                .ifPresent(copy -> copies.put(store, end.persistenceId(), copy));
        return null;
    }

    private EntityLog of(Kind kind) {
        return kind == Kind.EVENTS ? events : states;
    }
}
