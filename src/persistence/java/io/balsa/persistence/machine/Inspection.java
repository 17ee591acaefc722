package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.Kind;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.store.StoreView;
import io.balsa.typed.Query;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The queries of operators, which {@code client.sh query} and the HTTP API send as JSON. */
final class Inspection {
    /** So many of the longest ids still fit into an answer. */
    private static final int MOST_IDS = 50;

    private static final int MOST_EVENTS = 50;

    /** The most bytes of an event that are shown, so that its escaped text still fits into an answer. */
    private static final int MOST_SHOWN = 256 * 1024;

    private Inspection() {}

    /** @param of the events, unless it says otherwise */
    record ListIds(Optional<String> after, Optional<Kind> of) implements Query<IdList> {}

    /** @param more whether ids follow the last one */
    record IdList(List<Id> ids, boolean more) {}

    record Id(String id, long highest) {}

    /** @param after a sequence number */
    record ShowEvents(String id, Optional<Long> after, Optional<Kind> of) implements Query<EventList> {}

    record EventList(List<Event> events, boolean more) {}

    /** @param value empty for a state that was deleted */
    record Event(long sequenceNr, long offset, Instant time, List<String> tags, Optional<Value> value) {}

    /** @param encoding "text" if the bytes are UTF-8, and otherwise "base64" */
    record Value(int serializer, String manifest, int size, String encoding, String data) {}

    static IdList list(EntityLog history, StoreView view, ListIds list) {
        List<Id> ids = history.headsAfter(view, list.after())
                .limit(MOST_IDS + 1)
                .map(row -> new Id(row.key(), row.value().highest()))
                .toList();
        return new IdList(ids.stream().limit(MOST_IDS).toList(), ids.size() > MOST_IDS);
    }

    static EventList show(EntityLog history, StoreView view, ShowEvents show) {
        Kind kind = show.of().orElse(Kind.EVENTS);
        Entries page =
                history.read(view, new ReadEntity(kind, show.id(), show.after().orElse(0L), Long.MAX_VALUE));
        return new EventList(
                page.items().stream().limit(MOST_EVENTS).map(Inspection::shown).toList(),
                page.items().size() > MOST_EVENTS || page.reached() < page.newest());
    }

    private static Event shown(Stored stored) {
        Entry entry = stored.entry();
        return new Event(
                entry.sequenceNr(),
                stored.offset(),
                Instant.ofEpochMilli(entry.timestamp()),
                entry.tags(),
                entry.value().map(Inspection::shown));
    }

    private static Value shown(Payload payload) {
        byte[] bytes = Arrays.copyOf(payload.bytes(), Math.min(payload.bytes().length, MOST_SHOWN));
        String text = new String(bytes, UTF_8);
        boolean isText = Arrays.equals(text.getBytes(UTF_8), bytes);
        return new Value(
                payload.serializer(),
                payload.manifest(),
                payload.bytes().length,
                isText ? "text" : "base64",
                isText ? text : Base64.getEncoder().encodeToString(bytes));
    }
}
