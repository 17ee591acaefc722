package io.balsa.persistence.machine;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.persistence.machine.SnapshotRequests.AbortUpload;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Saved;
import io.balsa.persistence.machine.Tables.Position;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Table;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The snapshots of entities. Their bytes arrive in parts under the number of an upload, which is the log index of the
 * first part. A timer removes the parts of a snapshot that was replaced, deleted or never completed, a few at a time.
 */
final class SnapshotTables {
    /** How long an upload waits for its next part, in log time. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration PAUSE = Duration.ofMillis(1);
    private static final int PARTS_PER_TIMER = 8;
    private static final int SNAPSHOTS_PER_COMMAND = 16;

    private final Table<Position, Saved> snapshots;
    private final Table<ReadPart, byte[]> parts;

    /** The number of parts of each upload that is not complete. */
    private final Table<Long, Integer> uploads;

    /** The timer that removes the parts from {@code from} on and below {@code to}. */
    record Discard(long upload, int from, int to) {}

    SnapshotTables(Tables tables) {
        snapshots = tables.declare("snapshots", Position.class, Saved.class);
        parts = tables.declare("snapshots.part", ReadPart.class, byte[].class);
        uploads = tables.declare("snapshots.upload", Long.class, Integer.class);
    }

    DiskHandlers addedTo(DiskHandlers handlers) {
        return handlers.onCommandWithEffect(AddPart.class, this::add)
                .onCommandWithEffect(SaveSnapshot.class, this::save)
                .onCommandWithEffect(AbortUpload.class, this::abort)
                .onCommandWithEffect(DeleteSnapshots.class, this::delete)
                .onTimer(Discard.class, this::onTimer)
                .onQuery(FindSnapshot.class, this::find)
                .onQuery(ReadPart.class, this::read);
    }

    Effect<Object, Optional<Long>> add(Store store, AddPart part, Origin origin) {
        Optional<ReadPart> added = put(store, part, origin);
        Effect<Object, Optional<Long>> effect = Effect.reply(added.map(ReadPart::upload));
        if (added.isEmpty()) {
            return effect;
        }
        Discard all = new Discard(added.get().upload(), 0, added.get().number() + 1);
        uploads.put(store, all.upload(), all.to());
        return effect.thenStartTimer(timerOf(all.upload()), all, PATIENCE);
    }

    Effect<Object, Optional<Long>> save(Store store, SaveSnapshot save, Origin origin) {
        Optional<ReadPart> last = put(store, save.last(), origin);
        Effect<Object, Optional<Long>> effect = Effect.reply(last.map(ReadPart::upload));
        if (last.isEmpty()) {
            return effect;
        }
        long upload = last.get().upload();
        Optional<Saved> old = snapshots.get(store, keyOf(save.header()));
        snapshots.put(
                store,
                keyOf(save.header()),
                new Saved(save.header(), upload, last.get().number() + 1));
        if (uploads.delete(store, upload)) {
            effect = effect.thenCancelTimer(timerOf(upload));
        }
        return old.isPresent() ? discard(store, old.get(), effect) : effect;
    }

    boolean has(StoreView view, Header header) {
        return snapshots.get(view, keyOf(header)).isPresent();
    }

    Effect<Object, Void> abort(Store store, AbortUpload abort, Origin origin) {
        return abortAnd(store, abort.upload(), Effect.none());
    }

    <R> Effect<Object, R> abortAnd(Store store, long upload, Effect<Object, R> effect) {
        Optional<Integer> count = uploads.get(store, upload);
        if (count.isEmpty()) {
            return effect;
        }
        uploads.delete(store, upload);
        Discard all = new Discard(upload, 0, count.get());
        return discard(store, all, PARTS_PER_TIMER, effect.thenCancelTimer(timerOf(upload)));
    }

    /** Stores a part and returns its key; empty if its upload is unknown. */
    private Optional<ReadPart> put(Store store, AddPart part, Origin origin) {
        Optional<ReadPart> key = part.upload() == SnapshotRequests.NEW_UPLOAD
                ? Optional.of(new ReadPart(origin.index(), 0))
                : uploads.get(store, part.upload()).map(count -> new ReadPart(part.upload(), count));
        key.ifPresent(place -> parts.put(store, place, part.bytes()));
        return key;
    }

    Effect<Object, Optional<Criteria>> delete(Store store, DeleteSnapshots delete, Origin origin) {
        Criteria all = delete.criteria();
        Optional<Criteria> rest = inNumbers(store, all)
                .keys()
                .skip(SNAPSHOTS_PER_COMMAND)
                .findFirst()
                .map(next -> all.from(next.number()));
        return deleteFirst(store, all, Effect.reply(rest));
    }

    <R> Effect<Object, R> deleteFirst(Store store, Criteria all, Effect<Object, R> effect) {
        Effect<Object, R> removing = effect;
        for (Saved saved :
                inNumbers(store, all).values().limit(SNAPSHOTS_PER_COMMAND).toList()) {
            if (isInTime(saved, all)) {
                snapshots.delete(store, keyOf(saved.header()));
                removing = discard(store, saved, removing);
            }
        }
        return removing;
    }

    /** Removes the first part at once, so that the command frees more than its timer takes from a full quota. */
    private <R> Effect<Object, R> discard(Store store, Saved saved, Effect<Object, R> effect) {
        return discard(store, new Discard(saved.upload(), 0, saved.parts()), 1, effect);
    }

    Effect<Object, Void> onTimer(Store store, Discard discard, Origin origin) {
        uploads.delete(store, discard.upload());
        return discard(store, discard, PARTS_PER_TIMER, Effect.none());
    }

    private <R> Effect<Object, R> discard(Store store, Discard range, int most, Effect<Object, R> effect) {
        Discard rest = new Discard(range.upload(), Math.min(range.to(), range.from() + most), range.to());
        for (int number = range.from(); number < rest.from(); number++) {
            parts.delete(store, new ReadPart(range.upload(), number));
        }
        return rest.from() < rest.to() ? effect.thenStartTimer(timerOf(rest.upload()), rest, PAUSE) : effect;
    }

    Optional<Found> find(StoreView view, FindSnapshot find) {
        return newestFirst(view, find.criteria())
                .findFirst()
                .map(saved -> new Found(
                        saved, read(view, new ReadPart(saved.upload(), 0)).orElseThrow()));
    }

    Stream<Saved> newestFirst(StoreView view, Criteria criteria) {
        return inNumbers(view, criteria).descending().values().filter(saved -> isInTime(saved, criteria));
    }

    boolean isEmpty(StoreView view) {
        return snapshots.scan(view).keys().findAny().isEmpty();
    }

    /** Returns the sequence number of an entity's newest snapshot. */
    Optional<Long> highest(StoreView view, String persistenceId) {
        return newestFirst(view, Criteria.through(persistenceId, Long.MAX_VALUE))
                .findFirst()
                .map(saved -> saved.header().sequenceNr());
    }

    Optional<byte[]> read(StoreView view, ReadPart part) {
        return parts.get(view, part);
    }

    private Table.Scan<Position, Saved> inNumbers(StoreView view, Criteria criteria) {
        return snapshots
                .scan(view)
                .from(new Position(criteria.persistenceId(), criteria.minNumber()))
                .through(new Position(criteria.persistenceId(), criteria.maxNumber()));
    }

    private static boolean isInTime(Saved saved, Criteria criteria) {
        long time = saved.header().timestamp();
        return criteria.minTime() <= time && time <= criteria.maxTime();
    }

    private static Position keyOf(Header header) {
        return new Position(header.persistenceId(), header.sequenceNr());
    }

    private static String timerOf(long upload) {
        return Long.toString(upload);
    }
}
