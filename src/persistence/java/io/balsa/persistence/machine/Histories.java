package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Deleted;
import io.balsa.persistence.machine.HistoryRequests.Highest;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.ListIds;
import io.balsa.persistence.machine.Inspection.ShowEvents;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.DiskHandlers;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The events and durable states of one version, and the requests for them that both versions have.
 *
 * @param isClosed whether an import is filling the journal, so that entities and queries must stay out
 */
record Histories(EntityLog events, EntityLog states, Predicate<StoreView> isClosed) {
    static final String EVENTS = "events";

    private static final String STATES = "states";

    static EntityLog statesIn(Tables tables) {
        return new EntityLog(STATES, tables, new Offsets(STATES, tables), new ByOffset(STATES, tables));
    }

    DiskHandlers addedTo(DiskHandlers handlers) {
        return handlers.onCommand(Append.class, this::appendOne)
                .onCommand(DeleteEvents.class, this::delete)
                .onCommand(PutState.class, this::put)
                .onQuery(ReadHighest.class, this::highest)
                .onQuery(ReadEntity.class, (view, read) -> of(read.kind()).read(open(view), read))
                .readyWhen(
                        ReadEntity.class,
                        (view, read) -> of(read.kind()).hasNews(view, read.persistenceId(), read.after()))
                .onQuery(ReadIndex.class, (view, read) -> of(read.kind()).read(open(view), read))
                .readyWhen(ReadIndex.class, (view, read) -> of(read.kind()).hasNews(view, read))
                .onQuery(ReadIds.class, (view, read) -> events.read(open(view), read))
                .readyWhen(ReadIds.class, events::hasNews)
                .onQuery(ListIds.class, (view, list) -> Inspection.list(of(list.of()), view, list))
                .onQuery(ShowEvents.class, (view, show) -> Inspection.show(of(show.of()), view, show));
    }

    private Written appendOne(Store store, Append append) {
        Write write = new Write(append.events().getFirst().sequenceNr() - 1, append.events());
        return append(store, append.generation(), List.of(write)).getFirst();
    }

    List<Written> append(Store store, long generation, List<Write> writes) {
        return isClosed.test(store)
                ? Collections.nCopies(writes.size(), Written.CLOSED)
                : events.append(store, generation, writes);
    }

    /** No entity runs while the journal is closed, and its tables may be in the middle of their removal. */
    private Deleted delete(Store store, DeleteEvents delete) {
        return isClosed.test(store) ? new Deleted(true, 0) : events.delete(store, delete);
    }

    private Written put(Store store, PutState put) {
        return isClosed.test(store) ? Written.CLOSED : states.replace(store, put.state());
    }

    private Highest highest(StoreView view, ReadHighest read) {
        return new Highest(events.head(open(view), read.persistenceId()).highest(), view.generation());
    }

    /** Returns the view, or refuses the query. */
    StoreView open(StoreView view) {
        if (isClosed.test(view)) {
            throw new IllegalStateException(HistoryRequests.IMPORT_IS_OPEN);
        }
        return view;
    }

    EntityLog of(Kind kind) {
        return kind == Kind.EVENTS ? events : states;
    }

    private EntityLog of(Optional<Kind> kind) {
        return of(kind.orElse(Kind.EVENTS));
    }
}
