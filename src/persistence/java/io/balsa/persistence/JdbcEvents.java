package io.balsa.persistence;

import static io.balsa.persistence.JdbcTables.ID;
import static io.balsa.persistence.JdbcTables.NUMBER;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads the events of an entity with their tags. A row of a tag refers to its event by the offset in the JDBC plug-in
 * 1.1, and in 2.0 by persistence id and sequence number, or by both.
 */
final class JdbcEvents {
    static final String OFFSET_OF_TAG = "eventId";

    private final JdbcTable events;
    private final TagSpellings spellings;
    private final String sql;

    JdbcEvents(JdbcTable events) {
        JdbcTable tags = tagsOf(events);
        this.events = events;
        this.sql = "select " + events.columns("ordering", NUMBER, "deleted", "writeTimestamp", "writer") + ", "
                + events.columns("adapterManifest", "eventSerId", "eventSerManifest", "eventPayload") + ", "
                + events.columns(JdbcRows.metadataColumns()) + ", " + tags.columns("tag") + ", " + events.columns(ID)
                + " from " + events.name() + " left join " + tags.name() + " on " + joining(events, tags) + " where "
                + events.columns(ID) + " = ? order by " + events.columns(NUMBER);
        this.spellings = new TagSpellings(tags);
    }

    static JdbcTable tagsOf(JdbcTable events) {
        return new JdbcTable(events.database(), events.section(), "event_tag");
    }

    /** Prefers the columns that every row has, because those are the primary key, and the others have no index. */
    private static String joining(JdbcTable events, JdbcTable tags) {
        String byOffset = tags.columns(OFFSET_OF_TAG) + " = " + events.columns("ordering");
        String byNumber = tags.columns(ID) + " = " + events.columns(ID) + " and " + tags.columns(NUMBER) + " = "
                + events.columns(NUMBER);
        boolean hasNumbers = tags.hasReadable(ID, NUMBER);
        if (hasNumbers && tags.countNulls(ID) == 0) {
            return byNumber;
        } else if (tags.countNulls(OFFSET_OF_TAG) == 0) {
            return byOffset;
        } else if (hasNumbers) {
            return byOffset + " or " + byNumber;
        }
        throw new IllegalStateException("rows of " + tags.name() + " do not name their events: set " + ID + " and "
                + NUMBER + " in the journal's tables.event_tag.columnNames, as the application has them");
    }

    void read(String id, Consumer<Stored> to) {
        TaggedRows rows = new TaggedRows(id, to);
        events.query(sql, List.of(id), rows::add);
        rows.end();
    }

    /** Joins the rows of one event, which differ only in their tag. */
    private final class TaggedRows {
        private final String id;
        private final Consumer<Stored> to;
        private final Set<String> tags = new TreeSet<>();
        private Stored event;
        private boolean hasValues;

        TaggedRows(String id, Consumer<Stored> to) {
            this.id = id;
            this.to = to;
        }

        void add(ResultSet row) throws SQLException {
            long ordering = row.getLong(1);
            if (event == null || event.offset() != ordering) {
                endEvent();
                event = new Stored(ordering, entryIn(row));
            }
            tags.addAll(spellings.of(row.getString(13)));
            JdbcRows.requireId(id, row, 14);
        }

        private Entry entryIn(ResultSet row) throws SQLException {
            long number = row.getLong(2);
            boolean isDeleted = row.getBoolean(3);
            long time = row.getLong(4);
            return isDeleted
                    ? Entry.deletion(id, number, time)
                    : new Entry(
                            id,
                            number,
                            time,
                            JdbcRows.text(row, 5),
                            JdbcRows.text(row, 6),
                            List.of(),
                            Optional.of(JdbcRows.payload(row, 7)),
                            JdbcRows.metadata(row, 10));
        }

        /** In Balsa, a deleted event hides all before it. So one that follows other events becomes a gap. */
        private void endEvent() {
            if (event != null && (event.entry().value().isPresent() || !hasValues)) {
                Entry entry = event.entry();
                hasValues = entry.value().isPresent();
                to.accept(new Stored(event.offset(), entry.with(entry.sequenceNr(), List.copyOf(tags))));
            }
            tags.clear();
        }

        void end() {
            if (hasValues && event.entry().value().isEmpty()) {
                throw new IllegalStateException("its newest event is marked as deleted, but older ones are not: mark"
                        + " those too, or remove that row from " + events.name() + ", and run the import again");
            }
            endEvent();
        }
    }
}
