package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * The tables of Pekko's JDBC plug-in. Its queries tell neither manifests nor tags, nor the entities whose events are
 * all deleted. The tables have all of that, and the bytes of the serializers, which need no class of the application.
 */
final class JdbcJournal implements OtherJournal {
    private static final String PLUG_IN = "org.apache.pekko.persistence.jdbc.";
    private static final String STATES = "jdbc-durable-state-store";
    private static final String ID = "persistenceId";
    private static final String NUMBER = "sequenceNumber";
    private static final String[] METADATA = {"metaSerId", "metaSerManifest", "metaPayload"};

    private final ExtendedActorSystem system;
    private final List<SlickDatabase> databases = new ArrayList<>();
    private final JdbcTable events;
    private final JdbcTable tags;
    private final Optional<JdbcTable> snapshots;
    private final Optional<JdbcTable> states;

    /** @param snapshotStore the section of the plug-in's snapshot store, if the application has used that */
    JdbcJournal(ExtendedActorSystem system, Config journal, Optional<Config> snapshotStore) {
        this.system = system;
        requireDefaultDao(journal, "journal.dao.DefaultJournalDao");
        snapshotStore.ifPresent(store -> requireDefaultDao(store, "snapshot.dao.DefaultSnapshotDao"));
        try {
            SlickDatabase main = open(journal);
            events = new JdbcTable(main, journal.getConfig("tables.event_journal"));
            tags = new JdbcTable(main, journal.getConfig("tables.event_tag"));
            snapshots = snapshotStore.flatMap(store -> table(store, "snapshot", main));
            states = table(system.settings().config().getConfig(STATES), "durable_state", main);
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    static boolean isSection(Config section) {
        return section.hasPath("class") && section.getString("class").startsWith(PLUG_IN);
    }

    private static void requireDefaultDao(Config section, String dao) {
        if (!section.getString("dao").equals(PLUG_IN + dao)) {
            throw new IllegalArgumentException("the tables of " + section.getString("dao") + " cannot be imported:"
                    + " move them to the default schema first, with the JDBC plug-in's migrator");
        }
    }

    private SlickDatabase open(Config section) {
        databases.add(new SlickDatabase(system, section));
        return databases.getLast();
    }

    /** A store without a database of its own may have been left out of the settings, so the journal's is searched. */
    private Optional<JdbcTable> table(Config section, String key, SlickDatabase ofJournal) {
        SlickDatabase database = SlickDatabase.isNamedIn(section) ? open(section) : ofJournal;
        return Optional.of(new JdbcTable(database, section.getConfig("tables." + key)))
                .filter(JdbcTable::exists);
    }

    /** Names the tables that are read, for the log. */
    @Override
    public String toString() {
        return "the tables " + tables().stream().map(JdbcTable::name).toList();
    }

    /** An application with only durable states needs no table of events. Without any table, the query tells why. */
    private List<JdbcTable> tables() {
        Optional<JdbcTable> ofEvents = Optional.of(events).filter(_ -> hasEvents());
        return Stream.of(ofEvents, snapshots, states).flatMap(Optional::stream).toList();
    }

    private boolean hasEvents() {
        return events.exists() || snapshots.isPresent() || states.isEmpty();
    }

    @Override
    public Set<String> ids() {
        Set<String> ids = new HashSet<>();
        for (JdbcTable table : tables()) {
            String sql = "select distinct " + table.columns(ID) + " from " + table.name();
            table.query(sql, List.of(), row -> ids.add(row.getString(1)));
        }
        return ids;
    }

    @Override
    public void read(String persistenceId, Parts to) {
        if (hasEvents()) {
            readEvents(persistenceId, to::event);
        }
        snapshots.ifPresent(table -> readSnapshots(table, persistenceId, to));
        states.ifPresent(table -> readState(table, persistenceId, to));
    }

    private void readEvents(String id, Consumer<Stored> to) {
        String sql = "select " + events.columns("ordering", NUMBER, "deleted", "writeTimestamp", "writer") + ", "
                + events.columns("adapterManifest", "eventSerId", "eventSerManifest", "eventPayload") + ", "
                + events.columns(METADATA) + ", " + tags.columns("tag") + " from " + events.name() + " left join "
                + tags.name() + " on " + tags.columns("eventId") + " = " + events.columns("ordering") + " where "
                + events.columns(ID) + " = ? order by " + events.columns(NUMBER);
        TaggedRows rows = new TaggedRows(id, to);
        events.query(sql, List.of(id), rows::add);
        rows.endEvent();
    }

    /** Joins the rows of one event, which differ only in their tag. */
    private static final class TaggedRows {
        private final String id;
        private final Consumer<Stored> to;
        private final Set<String> tags = new TreeSet<>();
        private Stored event;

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
            Optional.ofNullable(row.getString(13)).ifPresent(tags::add);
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
                            text(row, 5),
                            text(row, 6),
                            List.of(),
                            Optional.of(payloadIn(row, 7)),
                            metadataIn(row, 10));
        }

        void endEvent() {
            if (event != null) {
                Entry entry = event.entry();
                to.accept(new Stored(event.offset(), entry.with(entry.sequenceNr(), List.copyOf(tags))));
                tags.clear();
            }
        }
    }

    private static void readSnapshots(JdbcTable table, String id, Parts to) {
        String sql = "select "
                + table.columns(NUMBER, "created", "snapshotSerId", "snapshotSerManifest", "snapshotPayload") + ", "
                + table.columns(METADATA) + " from " + table.name() + " where " + table.columns(ID) + " = ? order by "
                + table.columns(NUMBER) + " desc";
        table.query(sql, List.of(id), row -> {
            long number = row.getLong(1);
            long time = row.getLong(2);
            Payload value = payloadIn(row, 3);
            to.snapshot(
                    new Header(id, number, time, value.serializer(), value.manifest(), metadataIn(row, 6)),
                    value.bytes());
        });
    }

    private static void readState(JdbcTable table, String id, Parts to) {
        String sql = "select " + table.columns("globalOffset", "revision", "stateTimestamp", "tag") + ", "
                + table.columns("stateSerId", "stateSerManifest", "statePayload") + " from " + table.name() + " where "
                + table.columns(ID) + " = ?";
        table.query(sql, List.of(id), row -> {
            long offset = row.getLong(1);
            long revision = row.getLong(2);
            long time = row.getLong(3);
            List<String> tags = Stream.ofNullable(row.getString(4)).toList();
            Optional<Payload> value = Optional.of(payloadIn(row, 5));
            to.state(new Stored(offset, new Entry(id, revision, time, "", "", tags, value, Optional.empty())));
        });
    }

    /** Reads the serializer, the manifest and the bytes, from a column on. */
    private static Payload payloadIn(ResultSet row, int column) throws SQLException {
        return new Payload(
                row.getInt(column),
                text(row, column + 1),
                Objects.requireNonNullElse(row.getBytes(column + 2), new byte[0]));
    }

    private static Optional<Payload> metadataIn(ResultSet row, int column) throws SQLException {
        return row.getObject(column) == null ? Optional.empty() : Optional.of(payloadIn(row, column));
    }

    /** Oracle stores an empty text as null. */
    private static String text(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }

    @Override
    public void close() {
        databases.forEach(SlickDatabase::close);
    }
}
