package io.balsa.typed.effect;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.model.EffectReport;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.EffectRequest.ReadEvents;
import io.balsa.typed.protocol.ReaderList;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads the events and their readers. {@link EventLog} changes them. Any thread may use it on pairs that stay. */
final class KeptEvents {

    /** An event's value begins with its number, its index, its time and the version. Its date may follow. */
    private static final int HEAD = 4 * Long.BYTES;

    /** The bit beside the version that says that there is a date. */
    static final long WITH_DATE = 1L << Integer.SIZE;

    private static final int PAGE_EVENTS = 1000;

    /** Well below the smallest limit for a message. A larger event comes in parts. */
    private static final int PAGE_BYTES = 96 * 1024;

    private final SortedPairs pairs;
    private final EffectSummary summary;

    /**
     * The place after an event.
     *
     * @param count how many events there have been up to it. It is the position too, until a restore
     */
    record Place(long position, long count) {}

    /**
     * What is stored of a reader. Below format level 6 that is only its place.
     *
     * @param isNew whether it has begun with the oldest event that was kept, and has confirmed none since
     * @param stuckAt the position of the event that it does not get past; 0 for none
     * @param stored the position that its program has stored. From format level 7 on, confirmed events of
     *     unwanted kinds may follow it
     */
    record Cursor(Place confirmed, boolean isNew, long stuckAt, String problem, long stored) {
        Cursor(Place confirmed, boolean isNew) {
            this(confirmed, isNew, 0, "", confirmed.position());
        }

        Cursor movedTo(Place next) {
            boolean isPast = next.position() >= stuckAt;
            boolean stays = next.equals(confirmed);
            return new Cursor(
                    next,
                    isNew && stays,
                    isPast ? 0 : stuckAt,
                    isPast ? "" : problem,
                    stays ? stored : next.position());
        }

        Cursor withStored(long position) {
            return new Cursor(confirmed, isNew, stuckAt, problem, position);
        }

        /** Returns whether the confirmed events after this position were all unwanted, and there are some. */
        boolean hasPassed(long position) {
            return stored <= position && position < confirmed.position();
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter().number(confirmed.position()).number(confirmed.count());
            if (isNew || stuckAt > 0 || hasPassed(stored)) {
                out.flag(isNew).number(stuckAt).text(problem);
            }
            return (hasPassed(stored) ? out.number(stored) : out).end();
        }

        static Cursor decode(byte[] bytes) {
            ByteReader<IllegalStateException> in = new ByteReader<>(bytes, IllegalStateException::new);
            Place confirmed = new Place(in.number(), in.number());
            return in.hasMore()
                    ? new Cursor(
                            confirmed,
                            in.flag(),
                            in.number(),
                            in.text(),
                            in.hasMore() ? in.number() : confirmed.position())
                    : new Cursor(confirmed, false);
        }
    }

    KeptEvents(SortedPairs pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    static byte[] keyOf(String reader) {
        return Keys.of(Keys.READER, reader.getBytes(US_ASCII));
    }

    Optional<Cursor> cursorOf(String reader) {
        return Optional.ofNullable(pairs.find(keyOf(reader))).map(Cursor::decode);
    }

    /** Returns where the record begins in the value of an event. */
    static int recordIn(byte[] event) {
        return dateIn(event) == ReaderReply.NO_DATE ? HEAD : HEAD + Long.BYTES;
    }

    private static long dateIn(byte[] event) {
        ByteBuffer in = ByteBuffer.wrap(event);
        return (in.getLong(HEAD - Long.BYTES) & WITH_DATE) == 0 ? ReaderReply.NO_DATE : in.getLong(HEAD);
    }

    /**
     * Returns the place from which a reader can go on after a position; empty if the events that follow are unknown.
     */
    Optional<Place> placeAt(long position) {
        if (position <= summary.releasedUpTo) {
            return Optional.of(new Place(position, summary.released)).filter(any -> position == summary.releasedUpTo);
        }
        return Optional.ofNullable(pairs.find(Keys.of(Keys.EVENT, position)))
                .map(event -> new Place(position, ByteBuffer.wrap(event).getLong()));
    }

    /** Says why {@link #placeAt} is empty. */
    ReaderReply missing(long position) {
        return position < summary.releasedUpTo
                ? ReaderReply.of(Status.REMOVED, summary.releasedUpTo)
                : ReaderReply.of(Status.UNKNOWN_POSITION, summary.newest);
    }

    List<Entry> readers() {
        List<Entry> readers = new ArrayList<>();
        pairs.iterate(KeyRange.withPrefix(Keys.of(Keys.READER))).forEachRemaining(readers::add);
        return readers;
    }

    /** Returns false while the reader is known, and has all events. */
    boolean isReady(ReadEvents query) {
        return cursorOf(query.reader())
                .filter(reader -> after(query.after(), reader) == summary.newest)
                .isEmpty();
    }

    /**
     * Returns the position after which a reader goes on. For a new one, 0 stands for the place at which it was added.
     */
    static long after(long wanted, Cursor reader) {
        return wanted == EffectRequest.CONFIRMED || (wanted == 0 && reader.isNew())
                ? reader.confirmed().position()
                : wanted;
    }

    ReaderReply read(ReadEvents query) {
        return cursorOf(query.reader())
                .map(reader -> read(after(query.after(), reader), query.skip()))
                .orElse(ReaderReply.of(Status.NO_READER, 0))
                .withSource(query.dated() ? summary.date.source() : Bookmark.NO_SOURCE);
    }

    private ReaderReply read(long after, int skip) {
        return placeAt(after).isPresent()
                ? new ReaderReply(Status.DONE, after, page(after, skip), Bookmark.NO_SOURCE)
                : missing(after);
    }

    private List<Part> page(long after, int skip) {
        List<Part> page = new ArrayList<>();
        Iterator<Entry> events = Keys.from(pairs, Keys.EVENT, after + 1);
        long room = PAGE_BYTES;
        while (page.size() < (skip > 0 ? 1 : PAGE_EVENTS) && events.hasNext()) {
            Entry event = events.next();
            room -= event.value().length;
            if (room < 0 && !page.isEmpty()) {
                break;
            }
            page.add(part(event, skip));
        }
        return page;
    }

    private static Part part(Entry event, int skip) {
        byte[] value = event.value();
        int from = recordIn(value) + Math.min(skip, value.length - recordIn(value));
        int to = from + Math.min(PAGE_BYTES, value.length - from);
        ByteBuffer head = ByteBuffer.wrap(value).position(Long.BYTES);
        return new Part(
                Keys.firstNumber(event.key()),
                head.getLong(),
                head.getLong(),
                (int) head.getLong(),
                value.length - to,
                Arrays.copyOfRange(value, from, to),
                dateIn(value));
    }

    ReaderList list() {
        List<ReaderList.Row> rows = readers().stream().map(this::row).toList();
        return new ReaderList(summary.newest, summary.emitted - summary.released, summary.eventBytes, rows);
    }

    private ReaderList.Row row(Entry reader) {
        Place confirmed = Cursor.decode(reader.value()).confirmed();
        long behind = summary.emitted - confirmed.count();
        long lag = behind == 0 ? 0 : timeIn(eventFrom(summary.newest)) - timeIn(eventFrom(confirmed.position() + 1));
        return new ReaderList.Row(nameOf(reader), confirmed.position(), behind, lag);
    }

    private static String nameOf(Entry reader) {
        return new String(reader.key(), 1, reader.key().length - 1, US_ASCII);
    }

    EffectReport.OfEvents report(long now) {
        return new EffectReport.OfEvents(
                summary.eventBytes,
                readers().stream().map(reader -> report(reader, now)).toList());
    }

    private EffectReport.OfReader report(Entry reader, long now) {
        Cursor cursor = Cursor.decode(reader.value());
        long behind = summary.emitted - cursor.confirmed().count();
        long age = behind == 0 ? 0 : ageOf(eventFrom(cursor.confirmed().position() + 1), now);
        return new EffectReport.OfReader(nameOf(reader), behind, age, cursor.stuckAt(), cursor.problem());
    }

    /** The date is the better measure, because log time loses outages. */
    private long ageOf(byte[] event, long now) {
        return dateIn(event) == ReaderReply.NO_DATE ? now - timeIn(event) : summary.date.at(now) - dateIn(event);
    }

    /** Returns the value of the first event from a position on. There must be one. */
    private byte[] eventFrom(long position) {
        return Keys.from(pairs, Keys.EVENT, position).next().value();
    }

    private static long timeIn(byte[] event) {
        return ByteBuffer.wrap(event).getLong(2 * Long.BYTES);
    }
}
