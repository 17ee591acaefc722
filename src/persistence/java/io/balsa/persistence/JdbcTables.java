package io.balsa.persistence;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Finds the tables of an application that has used Pekko's JDBC plug-in, and keeps their pools open. */
final class JdbcTables implements AutoCloseable {
    static final String ID = "persistenceId";
    static final String NUMBER = "sequenceNumber";

    private static final String EVENTS = "event_journal";
    private static final String STATES = "durable_state";

    private final ExtendedActorSystem system;
    private final List<SlickDatabase> databases = new ArrayList<>();
    private final Optional<JdbcTable> events;
    private final Optional<JdbcTable> snapshots;
    private final Optional<JdbcTable> states;

    /** @param snapshotStore the section of the plug-in's snapshot store, if the application has used that */
    JdbcTables(ExtendedActorSystem system, Config journal, Optional<Config> snapshotStore) {
        this.system = system;
        requireDefaultDao(journal, "journal.dao.DefaultJournalDao");
        snapshotStore.ifPresent(store -> requireDefaultDao(store, "snapshot.dao.DefaultSnapshotDao"));
        Config stateStore = system.settings().config().getConfig("jdbc-durable-state-store");
        try {
            boolean onlyStates = !SlickDatabase.isNamedIn(journal) && SlickDatabase.isNamedIn(stateStore);
            JdbcTable main = onlyStates ? open(stateStore, STATES) : open(journal, EVENTS);
            snapshots = snapshotStore.flatMap(store -> find(store, "snapshot", main));
            states = onlyStates ? Optional.of(main) : find(stateStore, STATES, main);
            events =
                    onlyStates ? find(journal, EVENTS, main) : Optional.of(main).filter(this::isExpected);
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** An application with only durable states needs no table of events. Otherwise a query tells what is missing. */
    private boolean isExpected(JdbcTable ofEvents) {
        return snapshots.isPresent()
                || states.isEmpty()
                || ofEvents.exists()
                || JdbcEvents.tagsOf(ofEvents).exists();
    }

    private static void requireDefaultDao(Config section, String dao) {
        if (!section.getString("dao").equals(JdbcPlugin.PACKAGE + dao)) {
            throw new IllegalArgumentException("the tables of " + section.getString("dao") + " cannot be imported:"
                    + " move them to the default schema first, with the JDBC plug-in's migrator");
        }
    }

    private JdbcTable open(Config section, String key) {
        databases.add(new SlickDatabase(system, section));
        return new JdbcTable(databases.getLast(), section, key);
    }

    /**
     * A store without a database may have been left out of the settings, so its table counts if it lies beside the main
     * one. In any other schema, it is the table of another service.
     */
    private Optional<JdbcTable> find(Config section, String key, JdbcTable main) {
        return SlickDatabase.isNamedIn(section)
                ? Optional.of(open(section, key)).filter(JdbcTable::exists)
                : Optional.of(main.neighbor(section, key)).filter(table -> table.hasReadable(ID));
    }

    Optional<JdbcTable> events() {
        return events;
    }

    Optional<JdbcTable> snapshots() {
        return snapshots;
    }

    Optional<JdbcTable> states() {
        return states;
    }

    /** Names the tables, for the log. */
    @Override
    public String toString() {
        return "the tables "
                + Stream.of(events, snapshots, states)
                        .flatMap(Optional::stream)
                        .map(JdbcTable::name)
                        .toList();
    }

    @Override
    public void close() {
        databases.forEach(SlickDatabase::close);
    }
}
