package io.balsa.persistence.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.persistence.machine.SnapshotRequests.Saved;
import io.balsa.store.StoreView;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The requests of operators. A program sends them with {@link JournalMachine#client}; {@code client.sh} and the HTTP
 * API send them as JSON. Each query answers with up to 50 items.
 */
public final class Inspection {
    /** So many of the longest ids still fit into an answer. */
    private static final int MOST_ITEMS = 50;

    /** The most bytes of a value that are shown, so that its escaped text still fits into an answer. */
    private static final int MOST_SHOWN = 256 * 1024;

    private Inspection() {}

    /** The two histories. Each has its own persistence ids and offsets. */
    public enum Kind {
        /** The events of persistent actors. */
        EVENTS,
        /** The durable states, of which each has one entry. */
        STATES
    }

    /**
     * Asks for persistence ids in their order, even those whose entries are all deleted.
     *
     * @param after the last id of the page before
     * @param of the events, unless it says otherwise
     */
    public record ListIds(Optional<String> after, Optional<Kind> of) implements Query<IdList> {}

    /**
     * A page of persistence ids.
     *
     * @param more whether ids follow the last one
     */
    public record IdList(List<Id> ids, boolean more) {}

    /**
     * An entity.
     *
     * @param highest its highest sequence number or revision
     */
    public record Id(String id, long highest) {}

    /**
     * Asks for the events of an entity, or for its durable state.
     *
     * @param after the last sequence number of the page before
     * @param of the events, unless it says otherwise
     */
    public record ShowEvents(String id, Optional<Long> after, Optional<Kind> of) implements Query<EventList> {}

    /**
     * A page of events.
     *
     * @param more whether events follow the last one
     */
    public record EventList(List<Event> events, boolean more) {}

    /**
     * An event or a durable state.
     *
     * @param value empty for a state that was deleted
     */
    public record Event(long sequenceNr, long offset, Instant time, List<String> tags, Optional<Value> value) {}

    /**
     * Asks for the snapshots of an entity, the newest first.
     *
     * @param before the last sequence number of the page before
     */
    public record ShowSnapshots(String id, Optional<Long> before) implements Query<SnapshotList> {}

    /**
     * A page of snapshots.
     *
     * @param more whether older ones exist
     */
    public record SnapshotList(List<Snapshot> snapshots, boolean more) {}

    /** A snapshot of an entity. */
    public record Snapshot(long sequenceNr, Instant time, Value value) {}

    /**
     * What a Pekko serializer has written.
     *
     * @param size in bytes
     * @param encoding "text" if the bytes are UTF-8, and otherwise "base64"
     * @param data the first 256 KiB at most
     */
    public record Value(int serializer, String manifest, int size, String encoding, String data) {}

    /**
     * Deletes the events, snapshots and durable state of an entity. It takes a sequence number, so an actor that still
     * runs fails at its next write, and then recovers empty.
     */
    public record Erase(String id) implements Command<Erased> {
        /** Refuses an id that the journal cannot have. */
        public Erase {
            Components.fitting(id);
        }
    }

    /** The reply to {@link Erase}. */
    public record Erased(Result result) {}

    /** What an {@link Erase} has done. */
    public enum Result {
        /** The entity is empty now. */
        ERASED,
        /** The journal has never had this persistence id. */
        NOT_FOUND,
        /** Nothing was erased. Run the import to its end first. */
        IMPORT_IS_UNFINISHED
    }

    static IdList list(EntityLog history, StoreView view, ListIds list) {
        List<Id> ids = history.headsAfter(view, list.after())
                .limit(MOST_ITEMS + 1)
                .map(row -> new Id(row.key(), row.value().highest()))
                .toList();
        return new IdList(ids.stream().limit(MOST_ITEMS).toList(), ids.size() > MOST_ITEMS);
    }

    static EventList show(EntityLog history, StoreView view, ShowEvents show) {
        Kind kind = show.of().orElse(Kind.EVENTS);
        Entries page =
                history.read(view, new ReadEntity(kind, show.id(), show.after().orElse(0L), Long.MAX_VALUE));
        return new EventList(
                page.items().stream().limit(MOST_ITEMS).map(Inspection::shown).toList(),
                page.items().size() > MOST_ITEMS || page.reached() < page.newest());
    }

    private static Event shown(Stored stored) {
        Entry entry = stored.entry();
        return new Event(
                entry.sequenceNr(),
                stored.offset(),
                Instant.ofEpochMilli(entry.timestamp()),
                entry.tags(),
                entry.value().map(value -> shown(value, value.bytes().length)));
    }

    static SnapshotList show(Erasures erasures, SnapshotTables snapshots, StoreView view, ShowSnapshots show) {
        long through = show.before().map(number -> Math.max(0, number) - 1).orElse(Long.MAX_VALUE);
        Stream<Snapshot> all = snapshots
                .newestFirst(view, erasures.visible(view, Criteria.through(show.id(), through)))
                .map(saved -> shown(
                        saved,
                        part -> snapshots
                                .read(view, new ReadPart(saved.upload(), part))
                                .orElseThrow()));
        FirstRows<Snapshot> page = FirstRows.of(
                all.limit(MOST_ITEMS + 1).iterator(), one -> one.value().data().length());
        return new SnapshotList(
                page.rows().stream().limit(MOST_ITEMS).toList(),
                !page.isAll() || page.rows().size() > MOST_ITEMS);
    }

    private static Snapshot shown(Saved saved, IntFunction<byte[]> parts) {
        Header header = saved.header();
        byte[] first = parts.apply(0);
        int size = (saved.parts() - 1) * first.length + parts.apply(saved.parts() - 1).length;
        Value value = shown(new Payload(header.serializer(), header.manifest(), first), size);
        return new Snapshot(header.sequenceNr(), Instant.ofEpochMilli(header.timestamp()), value);
    }

    private static Value shown(Payload payload, int size) {
        byte[] bytes = Arrays.copyOf(payload.bytes(), Math.min(payload.bytes().length, MOST_SHOWN));
        String text = new String(bytes, UTF_8);
        boolean isText = Arrays.equals(text.getBytes(UTF_8), bytes);
        return new Value(
                payload.serializer(),
                payload.manifest(),
                size,
                isText ? "text" : "base64",
                isText ? text : Base64.getEncoder().encodeToString(bytes));
    }
}
