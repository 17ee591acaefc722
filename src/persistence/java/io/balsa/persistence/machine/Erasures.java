package io.balsa.persistence.machine;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.persistence.machine.EntityLog.Head;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.Inspection.Erased;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.Result;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Effect;
import io.balsa.typed.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Erases entities. One command hides all of an entity from recoveries, and a timer removes what that command could not.
 * The erasure takes a sequence number, so that the next write of an actor that still has the old state fails.
 */
final class Erasures {
    /** Keeps the number of an erasure from overflowing. */
    private static final long LAST = Long.MAX_VALUE - 2;

    private static final Duration PAUSE = Duration.ofMillis(1);

    /** The sequence number of each entity's last erasure. No snapshot up to it is found or saved. */
    private final Table<String, Long> erased;

    private final EntityLog events;
    private final EntityLog states;
    private final SnapshotTables snapshots;

    /**
     * The timer that removes the events above {@code after}, and all snapshots, up to the erasure's number.
     *
     * @param erasure the log index of the command
     */
    record Remains(long erasure, String persistenceId, long after, long through) {}

    Erasures(Tables tables, EntityLog events, EntityLog states, SnapshotTables snapshots) {
        this.erased = tables.declare("erased", String.class, Long.class);
        this.events = events;
        this.states = states;
        this.snapshots = snapshots;
    }

    Effect<Object, Erased> erase(Store store, Erase erase, Origin origin) {
        boolean hasState = eraseState(store, erase.id());
        if (hasState && store.version() >= ErasedTags.FIRST_VERSION) {
            states.eraseTags(store, erase.id());
        }
        Head head = events.head(store, erase.id());
        Optional<Long> snapshot = snapshots.highest(store, erase.id());
        boolean hasHistory = head.highest() > 0 || snapshot.isPresent();
        Effect<Object, Erased> effect =
                Effect.reply(new Erased(hasState || hasHistory ? Result.ERASED : Result.NOT_FOUND));
        if (!hasHistory) {
            return effect;
        }
        long number = Math.max(head.highest(), Math.min(Math.max(head.highest(), snapshot.orElse(0L)), LAST) + 1);
        Entry skipped = Entry.deletion(erase.id(), number, origin.index());
        events.skip(store, events.numbered(store, List.of(skipped)).getFirst());
        erased.put(store, erase.id(), number);
        return step(store, new Remains(origin.index(), erase.id(), head.deleted(), number), effect);
    }

    /** A handler has no clock, so the deletion gets the time of the state. */
    private boolean eraseState(Store store, String id) {
        List<Stored> last = states.read(store, new ReadEntity(Kind.STATES, id, 0, Long.MAX_VALUE))
                .items();
        last.forEach(state -> states.replace(
                store,
                Entry.deletion(id, HistoryRequests.ANY_REVISION, state.entry().timestamp())));
        return !last.isEmpty();
    }

    Effect<Object, Void> onTimer(Store store, Remains remains, Origin origin) {
        return step(store, remains, Effect.none());
    }

    private <R> Effect<Object, R> step(Store store, Remains remains, Effect<Object, R> effect) {
        String id = remains.persistenceId();
        long reached = events.removeFirst(store, id, remains.after(), remains.through());
        Criteria old = Criteria.through(id, remains.through());
        Effect<Object, R> removing = snapshots.deleteFirst(store, old, effect);
        if (reached == remains.through()
                && snapshots.newestFirst(store, old).findAny().isEmpty()) {
            return removing;
        }
        Remains rest = new Remains(remains.erasure(), id, reached, remains.through());
        return removing.thenStartTimer("erasure " + rest.erasure(), rest, PAUSE);
    }

    boolean hasErased(StoreView view, Header header) {
        return erased.get(view, header.persistenceId()).isPresent();
    }

    Optional<Found> find(StoreView view, Criteria criteria) {
        return snapshots.find(view, new FindSnapshot(visible(view, criteria)));
    }

    /** Returns whether a reader has a state or events from before an erasure. */
    boolean covers(StoreView view, ReadEvents read) {
        return read.after() > 0
                && read.after() < erased.get(view, read.persistenceId()).orElse(0L);
    }

    Criteria visible(StoreView view, Criteria all) {
        return erased.get(view, all.persistenceId())
                .filter(number -> number >= all.minNumber())
                .map(number -> all.from(Math.min(number, LAST + 1) + 1))
                .orElse(all);
    }

    Effect<Object, Optional<Long>> saveUnlessErased(Store store, SaveSnapshot save, Origin origin) {
        Header header = save.header();
        long highest = events.head(store, header.persistenceId()).highest();
        // An actor with the old state has written nothing since, but may have skipped numbers of rejected events.
        if (erased.get(store, header.persistenceId())
                .filter(number -> Math.min(header.sequenceNr(), highest) <= number)
                .isEmpty()) {
            return snapshots.save(store, save, origin);
        }
        return snapshots.abortAnd(store, save.last().upload(), Effect.reply(Optional.empty()));
    }
}
