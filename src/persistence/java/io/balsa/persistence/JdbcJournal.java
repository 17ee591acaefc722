package io.balsa.persistence;

import static io.balsa.persistence.JdbcTables.ID;
import static io.balsa.persistence.JdbcTables.NUMBER;

import com.typesafe.config.Config;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * The tables of Pekko's JDBC plug-in. Its queries tell neither manifests nor tags, nor the entities whose events are
 * all deleted. The tables have all of that, and the bytes of the serializers, which need no class of the application.
 */
final class JdbcJournal implements OtherJournal {
    private final JdbcTables tables;
    private final JdbcPlugin plugin;
    private final Optional<JdbcEvents> events;
    private final Optional<TagSpellings> tagsOfStates;

    // A collation may take the id of a durable state for that of another entity's events, so each has its own set.
    private volatile Set<String> withEvents = Set.of();
    private volatile Set<String> withState = Set.of();

    /** @param snapshotStore the section of the plug-in's snapshot store, if the application has used that */
    JdbcJournal(ExtendedActorSystem system, Config journal, Optional<Config> snapshotStore) {
        if (Section.hasAdapters(journal)
                && !Section.hasAdapters(system.settings().config().getConfig(Section.JOURNAL))) {
            throw new IllegalArgumentException("entities would recover without the event adapters of the JDBC journal:"
                    + " copy its event-adapters and event-adapter-bindings to " + Section.JOURNAL);
        }
        tables = new JdbcTables(system, journal, snapshotStore);
        try {
            events = tables.events().map(JdbcEvents::new);
            tagsOfStates = tables.states().map(TagSpellings::new);
            plugin = new JdbcPlugin(system);
        } catch (RuntimeException failure) {
            tables.close();
            throw failure;
        }
    }

    static boolean isSection(Config section) {
        return section.hasPath("class") && section.getString("class").startsWith(JdbcPlugin.PACKAGE);
    }

    @Override
    public String toString() {
        return tables.toString();
    }

    @Override
    public Set<String> ids() {
        withEvents = union(idsIn(tables.events()), idsIn(tables.snapshots()));
        withState = idsIn(tables.states());
        return union(withEvents, withState);
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }

    private static Set<String> idsIn(Optional<JdbcTable> found) {
        Set<String> ids = new HashSet<>();
        found.ifPresent(table -> table.query(
                "select distinct " + table.columns(ID) + " from " + table.name(),
                List.of(),
                row -> ids.add(row.getString(1))));
        return ids;
    }

    @Override
    public void read(String persistenceId, Parts to) {
        if (withEvents.contains(persistenceId)) {
            events.ifPresent(table -> table.read(persistenceId, to::event));
            tables.snapshots().ifPresent(table -> readSnapshots(table, persistenceId, to));
        }
        if (withState.contains(persistenceId)) {
            readState(tables.states().orElseThrow(), persistenceId, to);
        }
    }

    private static void readSnapshots(JdbcTable table, String id, Parts to) {
        String sql = "select "
                + table.columns(ID, NUMBER, "created", "snapshotSerId", "snapshotSerManifest", "snapshotPayload") + ", "
                + table.columns(JdbcRows.metadataColumns()) + " from " + table.name() + " where " + table.columns(ID)
                + " = ? order by " + table.columns(NUMBER) + " desc";
        table.query(sql, List.of(id), row -> {
            JdbcRows.requireId(id, row, 1);
            long number = row.getLong(2);
            long time = row.getLong(3);
            Payload value = JdbcRows.payload(row, 4);
            to.snapshot(
                    new Header(id, number, time, value.serializer(), value.manifest(), JdbcRows.metadata(row, 7)),
                    value.bytes());
        });
    }

    private void readState(JdbcTable table, String id, Parts to) {
        String sql = "select " + table.columns("globalOffset", "revision", "stateTimestamp", "tag") + ", "
                + table.columns("stateSerId", "stateSerManifest", "statePayload") + " from " + table.name() + " where "
                + table.columns(ID) + " = ?";
        table.query(sql, List.of(id), row -> {
            long offset = row.getLong(1);
            long revision = row.getLong(2);
            long time = row.getLong(3);
            List<String> tags = tagsOfStates.orElseThrow().of(row.getString(4));
            Optional<Payload> value = Optional.of(JdbcRows.payload(row, 5));
            to.state(new Stored(offset, new Entry(id, revision, time, "", "", tags, value, Optional.empty())));
        });
    }

    @Override
    public Witness witness() {
        return new JdbcWitness(plugin, tables, withEvents, withState);
    }

    @Override
    public boolean hasOffsets() {
        return true;
    }

    @Override
    public void close() {
        plugin.close();
        tables.close();
    }
}
