package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import io.balsa.typed.effect.KeptEvents.Cursor;
import io.balsa.typed.effect.KeptEvents.Place;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Adds events, moves their readers, and deletes what all readers have confirmed.
 *
 * <p>Until the first reader is added, all events are kept, so that it misses none. After the last one is removed, none
 * is kept, so that removing readers always frees the quota.
 */
final class EventLog {
    /** One entry deletes no more, so that a reader that was far behind makes no command wait. They must not change. */
    private static final int DELETED_AT_ONCE = 10_000;

    private static final long DELETED_BYTES = 16 << 20;

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;
    private final KeptEvents kept;
    private final Origin entry;

    EventLog(SortedPairs.Mutable pairs, EffectSummary summary, Origin entry) {
        this.pairs = pairs;
        this.summary = summary;
        this.kept = new KeptEvents(pairs, summary);
        this.entry = entry;
    }

    /** Positions continue above the generation, as fences do, so that none of a lost history is used again. */
    void emit(byte[] event, int version, long generation) {
        summary.newest = Math.max(summary.newest, generation) + 1;
        summary.emitted++;
        if (summary.readers == 0) {
            summary.releasedUpTo = summary.newest;
            summary.released = summary.emitted;
        } else {
            byte[] head = summary.date.isKnown()
                    ? Keys.bytesOf(
                            summary.emitted,
                            entry.index(),
                            entry.time(),
                            version | KeptEvents.WITH_DATE,
                            summary.date.at(entry.time()))
                    : Keys.bytesOf(summary.emitted, entry.index(), entry.time(), version);
            pairs.exchange(Keys.of(Keys.EVENT, summary.newest), Bytes.join(head, event));
        }
    }

    /** @param marksNew whether the format level knows {@link Cursor#isNew} */
    ReaderReply register(String reader, long after, boolean marksNew) {
        Optional<Cursor> known = kept.cursorOf(reader);
        if (known.isEmpty() && summary.readers >= ReaderReply.MOST_READERS) {
            return ReaderReply.of(Status.TOO_MANY_READERS, 0);
        }
        Cursor cursor = known.orElse(new Cursor(new Place(summary.releasedUpTo, summary.released), marksNew));
        if (cursor.hasPassed(after)) {
            return move(reader, cursor.withStored(after), cursor.confirmed().position());
        }
        ReaderReply reply = move(reader, cursor, KeptEvents.after(after, cursor));
        if (known.isEmpty() && reply.status() == Status.DONE) {
            summary.readers = Math.max(0, summary.readers) + 1;
        }
        return reply;
    }

    ReaderReply confirm(String reader, long position) {
        Optional<Cursor> cursor = kept.cursorOf(reader);
        if (cursor.isEmpty()) {
            return ReaderReply.of(Status.NO_READER, 0);
        }
        long confirmed = cursor.get().confirmed().position();
        return position <= confirmed ? ReaderReply.of(Status.DONE, confirmed) : move(reader, cursor.get(), position);
    }

    /** The stored position never goes back, so a program that has lost a result is still refused. */
    ReaderReply pass(String reader, long position, long stored) {
        Optional<Cursor> before = kept.cursorOf(reader);
        ReaderReply reply = confirm(reader, position);
        if (reply.status() == Status.DONE) {
            long least = before.orElseThrow().isNew() ? 0 : before.get().stored();
            Cursor passed = kept.cursorOf(reader).orElseThrow().withStored(Math.max(least, stored));
            pairs.exchange(KeptEvents.keyOf(reader), passed.encode());
        }
        return reply;
    }

    /** Keeps the problem until the reader confirms that event. A report that comes after that does not count. */
    void stuck(EffectRequest.Stuck report) {
        kept.cursorOf(report.reader()).ifPresent(cursor -> {
            long confirmed = cursor.confirmed().position();
            long position = report.position() > 0
                    ? report.position()
                    : Keys.first(Keys.from(pairs, Keys.EVENT, confirmed + 1))
                            .map(next -> Keys.firstNumber(next.key()))
                            .orElse(0L);
            if (confirmed < position && position <= summary.newest) {
                Cursor stuck =
                        new Cursor(cursor.confirmed(), cursor.isNew(), position, report.problem(), cursor.stored());
                pairs.exchange(KeptEvents.keyOf(report.reader()), stuck.encode());
            }
        });
    }

    private ReaderReply move(String reader, Cursor cursor, long position) {
        Optional<Place> place = kept.placeAt(position);
        if (place.isEmpty()) {
            return kept.missing(position);
        }
        pairs.exchange(KeptEvents.keyOf(reader), cursor.movedTo(place.get()).encode());
        release();
        return ReaderReply.of(Status.DONE, position);
    }

    ReaderReply remove(String reader) {
        if (pairs.exchange(KeptEvents.keyOf(reader), null) == null) {
            return ReaderReply.of(Status.NO_READER, 0);
        }
        summary.readers--;
        release();
        return ReaderReply.of(Status.DONE, 0);
    }

    /** Releases the events that the slowest reader has confirmed. */
    private void release() {
        Place slowest = kept.readers().stream()
                .map(reader -> Cursor.decode(reader.value()).confirmed())
                .min(Comparator.comparingLong(Place::position))
                .orElse(new Place(summary.newest, summary.emitted));
        if (slowest.position() > summary.releasedUpTo) {
            summary.releasedUpTo = slowest.position();
            summary.released = slowest.count();
            deleteSome();
        }
    }

    /** Deletes the oldest released events. If more are left, a later entry goes on. */
    void deleteSome() {
        List<byte[]> keys = new ArrayList<>();
        long bytes = 0;
        Iterator<Entry> released = pairs.iterate(new KeyRange(
                Keys.of(Keys.EVENT, summary.deletedUpTo + 1),
                Optional.of(Keys.of(Keys.EVENT, summary.releasedUpTo + 1)),
                false));
        while (keys.size() < DELETED_AT_ONCE && bytes < DELETED_BYTES && released.hasNext()) {
            Entry event = released.next();
            keys.add(event.key());
            bytes += event.value().length;
        }
        boolean more = released.hasNext();
        keys.forEach(key -> pairs.exchange(key, null));
        summary.deletedUpTo = more ? Keys.firstNumber(keys.get(keys.size() - 1)) : summary.releasedUpTo;
        summary.nextDeletion = more ? entry.time() + 1 : NEVER;
    }
}
