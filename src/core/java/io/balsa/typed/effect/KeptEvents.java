package io.balsa.typed.effect;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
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

/** Reads the events and their readers. {@link Events} changes them. Any thread may use it on pairs that stay. */
final class KeptEvents {
    /** An event's value begins with its number, its index, its time and the version; its record follows. */
    static final int RECORD_AT = 4 * Long.BYTES;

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
    record Place(long position, long count) {
        byte[] encode() {
            return Keys.bytesOf(position, count);
        }

        static Place decode(byte[] bytes) {
            return new Place(ByteBuffer.wrap(bytes).getLong(), Keys.lastNumber(bytes));
        }
    }

    KeptEvents(SortedPairs pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    static byte[] keyOf(String reader) {
        return Keys.of(Keys.READER, reader.getBytes(US_ASCII));
    }

    /** Returns what a reader has confirmed; empty if there is no such reader. */
    Optional<Place> placeOf(String reader) {
        return Optional.ofNullable(pairs.find(keyOf(reader))).map(Place::decode);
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
        return placeOf(query.reader())
                .filter(confirmed -> after(query, confirmed) == summary.newest)
                .isEmpty();
    }

    private static long after(ReadEvents query, Place confirmed) {
        return query.after() == EffectRequest.CONFIRMED ? confirmed.position() : query.after();
    }

    ReaderReply read(ReadEvents query) {
        Optional<Place> confirmed = placeOf(query.reader());
        if (confirmed.isEmpty()) {
            return ReaderReply.of(Status.NO_READER, 0);
        }
        long after = after(query, confirmed.get());
        return placeAt(after).isPresent()
                ? new ReaderReply(Status.DONE, after, page(after, query.skip()))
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
        int from = RECORD_AT + Math.min(skip, value.length - RECORD_AT);
        int to = from + Math.min(PAGE_BYTES, value.length - from);
        ByteBuffer head = ByteBuffer.wrap(value).position(Long.BYTES);
        return new Part(
                Keys.firstNumber(event.key()),
                head.getLong(),
                head.getLong(),
                (int) head.getLong(),
                value.length - to,
                Arrays.copyOfRange(value, from, to));
    }

    ReaderList list() {
        List<ReaderList.Row> rows = readers().stream().map(this::row).toList();
        return new ReaderList(summary.newest, summary.emitted - summary.released, summary.eventBytes, rows);
    }

    private ReaderList.Row row(Entry reader) {
        Place confirmed = Place.decode(reader.value());
        long behind = summary.emitted - confirmed.count();
        long lag = behind == 0 ? 0 : timeFrom(summary.newest) - timeFrom(confirmed.position() + 1);
        String name = new String(reader.key(), 1, reader.key().length - 1, US_ASCII);
        return new ReaderList.Row(name, confirmed.position(), behind, lag);
    }

    /** Returns the time of the first event from a position on. There must be one. */
    private long timeFrom(long position) {
        return ByteBuffer.wrap(Keys.from(pairs, Keys.EVENT, position).next().value())
                .getLong(2 * Long.BYTES);
    }
}
