package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static io.balsa.persistence.Applications.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.persistence.ClassicEntity.Failed;
import io.balsa.persistence.ClassicEntity.Recovered;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports what Pekko's JDBC plug-in has written. Each subclass runs these tests on one database. */
abstract class JdbcImportCases {
    static final String BALSA_STATES = "pekko.persistence.balsa.state";

    private static final String SETTINGS = """
            adapters {
              event-adapters.cents = "io.balsa.persistence.JdbcImportCases$Cents"
              event-adapter-bindings."java.lang.Long" = cents
            }
            pekko.persistence.balsa.journal = ${adapters}
            jdbc-journal = ${adapters} { use-shared-db = slick }
            jdbc-snapshot-store.use-shared-db = slick
            jdbc-read-journal { use-shared-db = slick, refresh-interval = 50 ms }
            jdbc-read-journal.journal-sequence-retrieval { query-delay = 20 ms, ask-timeout = 1 m }
            jdbc-durable-state-store.use-shared-db = slick
            elsewhere = ${pekko.persistence.snapshot-store.local} { dir = ${raft.data-dir}/elsewhere }
            pekko-persistence-jdbc.shared-databases.slick.db { numThreads = 4, maxConnections = 4, minConnections = 1 }
            """;

    /** A name for the test's database, and with a suffix for its schemas, which MariaDB has beside it. */
    final String name = "db" + UUID.randomUUID().toString().replace("-", "");

    ActorSystem<Void> system;

    private Path folder;
    private Database database;
    private Connection connection;

    /** @param profile Slick's dialect */
    record Database(String profile, String url, boolean ignoresCase) {}

    /** Takes an amount without its manifest for euros. */
    public static final class Cents implements EventAdapter {
        @Override
        public String manifest(Object event) {
            return "cents";
        }

        @Override
        public Object toJournal(Object event) {
            return event;
        }

        @Override
        public EventSeq fromJournal(Object event, String manifest) {
            return EventSeq.single(manifest.equals("cents") ? event : 100 * (Long) event);
        }
    }

    abstract Database createDatabase() throws SQLException;

    @BeforeEach
    void start(@TempDir Path empty) throws SQLException {
        folder = empty;
        database = createDatabase();
        connection = DriverManager.getConnection(database.url());
        startWith("");
        createTables();
    }

    private void startWith(String more) {
        String slick = "pekko-persistence-jdbc.shared-databases.slick { profile = \"slick.jdbc." + database.profile()
                + "$\", db.url = \"" + database.url() + "\" }\n";
        system = Applications.start(folder, SETTINGS + slick + more);
    }

    void restartWith(String more) {
        PekkoApplications.stop(system);
        startWith(more);
    }

    void createTables() throws SQLException {
        join(SchemaUtils.createIfNotExists(system));
    }

    @AfterEach
    void stop() throws SQLException {
        PekkoApplications.stop(system);
        connection.close();
    }

    void sql(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String one : statements) {
                statement.execute(one);
            }
        }
    }

    ClassicEntity old(String id) {
        return ClassicEntity.recover(system, id, "jdbc-journal", "jdbc-snapshot-store");
    }

    void storeOldState(String id, long revision, String value, String tag) throws SQLException {
        join(states("jdbc-durable-state-store").upsertObject(id, revision, value, tag));
    }

    Recovered recovered(String id) {
        return ClassicEntity.recover(system, id).recovered();
    }

    static Tagged tagged(Object event, String... tags) {
        return new Tagged(event, Set.of(tags));
    }

    static ClassicEntity snapshot(ClassicEntity entity, String state) {
        entity.act(actor -> actor.saveSnapshot(state)).expect(SaveSnapshotSuccess.class);
        return entity;
    }

    static ClassicEntity delete(ClassicEntity entity, long through) {
        entity.act(actor -> actor.deleteMessages(through)).expect(DeleteMessagesSuccess.class);
        return entity;
    }

    /** Pekko ignores the class, and a class literal would be raw. */
    DurableStateUpdateStore<String> states(String plugin) {
        return DurableStateStoreRegistry.get(system)
                .<DurableStateUpdateStore<String>>getDurableStateStoreFor(null, plugin);
    }

    List<String> changed(String tag, Offset after) {
        DurableStateStoreQuery<String> queries = DurableStateStoreRegistry.get(system)
                .<DurableStateStoreQuery<String>>getDurableStateStoreFor(null, BALSA_STATES);
        return all(queries.currentChanges(tag, after).map(DurableStateChange::persistenceId), system);
    }

    List<Object> events(String tag, Offset after) {
        return all(Applications.queries(system).currentEventsByTag(tag, after).map(EventEnvelope::event), system);
    }

    private List<String> shown(Source<EventEnvelope, ?> events) {
        return all(events.map(one -> one.offset() + " " + one.event() + " " + one.timestamp()), system);
    }

    private void assertSameAsInTheDatabase(String tag, Offset after) {
        JdbcReadJournal jdbc =
                PersistenceQuery.get(system).getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
        assertThat(shown(Applications.queries(system).currentEventsByTag(tag, after)))
                .isNotEmpty()
                .isEqualTo(shown(jdbc.currentEventsByTag(tag, after)));
    }

    Offset copy() {
        return join(JournalImport.fromJdbc(system));
    }

    void copyWithSnapshotsOf(String store) {
        join(JournalImport.run(system, "jdbc-read-journal", store, _ -> Set.of()));
    }

    @Test
    void bringsManifestsTagsOffsetsHighestNumbersSnapshotsAndStates() throws SQLException {
        ClassicEntity ann = old("Cart|ann").persist(tagged("a1", "red", "blue"), 250L);
        snapshot(old("Cart|bob"), "before its first event").persist(tagged("b1", "red"));
        ann.persist(tagged("a3", "red"));
        ClassicEntity compacted = snapshot(old("Cart|compacted").persist("event"), "first");
        delete(snapshot(compacted.persist("event", "event"), "second"), 3);
        delete(old("Session|erased").persist(tagged("gone", "red"), "gone"), 2);
        storeOldState("Profile|ann", 1, "tea", "profiles");
        storeOldState("Profile|ann", 2, "rice", "profiles");

        Offset end = copy();

        assertThat(recovered("Cart|ann").events()).containsExactly("a1", 250L, "a3");
        assertThat(recovered("Cart|compacted").snapshot().snapshot()).isEqualTo("second");
        assertThat(recovered("Cart|compacted").lastSequenceNr()).isEqualTo(3);
        assertThat(recovered("Session|erased")).isEqualTo(new Recovered(null, List.of(), 2));
        assertThat(join(states(BALSA_STATES).getObject("Profile|ann")))
                .extracting(state -> state.value().orElseThrow(), GetObjectResult::revision)
                .containsExactly("rice", 2L);
        assertSameAsInTheDatabase("red", Offset.sequence(1));
        assertSameAsInTheDatabase("blue", Offset.noOffset());
        ClassicEntity.recover(system, "Cart|bob").persist(tagged("new", "red"));
        assertThat(events("red", end)).containsExactly("new");
    }

    @Test
    void bringsAllPagesAndEventsThatTheApplicationCanNoLongerRead() throws SQLException {
        ClassicEntity ann = old("Cart|ann").persist("of a removed class");
        snapshot(ann, "state")
                .persist(IntStream.range(0, 1100)
                        .mapToObj(number -> tagged(number, "red"))
                        .toArray());
        sql(
                "update event_journal set event_ser_id = 4711 where sequence_number = 1",
                "update event_journal set deleted = true where sequence_number = 7");

        copy();

        assertThat(recovered("Cart|ann").events()).hasSize(1099).doesNotContain(5);
        assertThat(events("red", Offset.noOffset())).hasSize(1099);
    }

    /** Gives the table of tags the columns of the plug-in 2.0, with these expressions for offset and key. */
    private void storeTagsAs(String offset, String id, String number) throws SQLException {
        sql(
                "create table new_tag (event_id bigint, persistence_id varchar(255), sequence_number bigint,"
                        + " tag varchar(255))",
                "insert into new_tag select " + offset + ", " + id + ", " + number
                        + ", tag from event_tag join event_journal on event_id = ordering",
                "drop table event_tag",
                "alter table new_tag rename to event_tag");
    }

    @Test
    void bringsTagsThatThePlugIn20HasStoredWithoutAnOffset() throws SQLException {
        old("Cart|ann").persist(tagged("a1", "red"), tagged("a2", "red", "blue"), "a3");
        old("Cart|bob").persist("b1", tagged("b2", "blue"));
        storeTagsAs("case when sequence_number = 1 then ordering end", "persistence_id", "sequence_number");

        copy();

        assertThat(events("red", Offset.noOffset())).containsExactly("a1", "a2");
        assertThat(events("blue", Offset.noOffset())).containsExactly("a2", "b2");
    }

    @Test
    void bringsTagsInTheMiddleOfTheirMigration() throws SQLException {
        old("Cart|ann").persist(tagged("offset", "red"), tagged("both", "red"), tagged("key", "red"));
        storeTagsAs(
                "case when sequence_number < 3 then ordering end",
                "case when sequence_number > 1 then persistence_id end",
                "case when sequence_number > 1 then sequence_number end");

        copy();

        assertThat(events("red", Offset.noOffset())).containsExactly("offset", "both", "key");
    }

    @Test
    void failsIfAQueryOfThePlugInFindsOtherTagsThanTheCopy() throws SQLException {
        old("Cart|ann").persist(tagged("a1", "red"), "a2");
        storeTagsAs("ordering", "persistence_id", "sequence_number + 1");

        assertThatThrownBy(this::copy).hasMessageContaining("Cart|ann: the other plug-in reads other tags");

        assertThat(ClassicEntity.start(system, "Cart|ann", "", "")
                        .expect(Failed.class)
                        .cause())
                .hasMessageContaining("an import into this journal is unfinished");
    }

    @Test
    void failsWithoutTheSnapshotsOfDeletedEventsUntilTheirStoreIsNamed() throws SQLException {
        ClassicEntity ann = ClassicEntity.recover(system, "Cart|ann", "jdbc-journal", "elsewhere");
        delete(snapshot(ann.persist("a", "b"), "a and b"), 2).persist("c");
        String refusal = "Cart|ann: its events up to number 2 are deleted, and no snapshot covers them";

        assertThatThrownBy(this::copy).as("an empty table").hasMessageContaining(refusal);
        sql("drop table snapshot");
        assertThatThrownBy(this::copy).as("no table").hasMessageContaining(refusal);
        assertThatThrownBy(() -> copyWithSnapshotsOf("jdbc-snapshot-store")).hasMessageContaining(refusal);
        copyWithSnapshotsOf("elsewhere");

        assertThat(recovered("Cart|ann").snapshot().snapshot()).isEqualTo("a and b");
        assertThat(recovered("Cart|ann").events()).containsExactly("c");
    }

    @Test
    void aProjectionContinuesAfterTheOffsetOfADeletedRow() throws SQLException {
        old("Cart|kept").persist(tagged("kept", "red"));
        old("Cart|removed").persist(tagged("removed", "red"));
        storeOldState("Profile|kept", 1, "tea", "profiles");
        storeOldState("Profile|removed", 1, "rice", "profiles");
        sql(
                "delete from event_journal where persistence_id = 'Cart|removed'",
                "delete from durable_state where persistence_id = 'Profile|removed'");
        Offset stored = Offset.sequence(2);

        copy();

        assertThat(changed("profiles", stored)).isEmpty();
        assertThat(events("red", stored)).isEmpty();
        join(states(BALSA_STATES).upsertObject("Profile|new", 1, "jam", "profiles"));
        ClassicEntity.recover(system, "Cart|new").persist(tagged("new", "red"));
        assertThat(changed("profiles", stored)).containsExactly("Profile|new");
        assertThat(events("red", stored)).containsExactly("new");
    }

    @Test
    void eachQueryFindsWhatTheCollationHasGivenIt() throws SQLException {
        List<String> ids = List.of("Cart|a", "Cart|B", "Cart|_c", "Cart|é", "Cart|Z ", "cart|%");
        List<String> tags = List.of("red", "Red", "red ", "réd", "blue", "_");
        for (int at = 0; at < ids.size(); at++) {
            old(ids.get(at)).persist(tagged(ids.get(at), tags.get(at)));
        }
        storeOldState("CART|A", 1, "tea", "red");
        storeOldState("CART|b ", 1, "rice", "RED");

        copy();

        ids.forEach(id -> assertThat(recovered(id).events()).containsExactly(id));
        tags.forEach(tag -> assertSameAsInTheDatabase(tag, Offset.noOffset()));
        assertThat(recovered("CART|A").lastSequenceNr()).isZero();
        assertThat(changed("red", Offset.noOffset()))
                .isEqualTo(database.ignoresCase() ? List.of("CART|A", "CART|b ") : List.of("CART|A"));
    }

    @Test
    void twoSpellingsOfAnIdAreTwoEntitiesOrTheUserChoosesOne() throws SQLException {
        old("Cart|ann").persist("first");
        old("Cart|Ann").persist("second");

        if (database.ignoresCase()) {
            assertThatThrownBy(this::copy).hasMessageContainingAll("'Cart|ann'", "'Cart|Ann'", "use one spelling");
            sql("update event_journal set persistence_id = 'Cart|ann'");
        }
        copy();

        assertThat(recovered("Cart|ann").events())
                .isEqualTo(database.ignoresCase() ? List.of("first", "second") : List.of("first"));
        assertThat(recovered("Cart|Ann").events()).isEqualTo(database.ignoresCase() ? List.of() : List.of("second"));
    }

    private void moveToSchema(String schema, String... tables) throws SQLException {
        sql("create schema " + schema);
        for (String table : tables) {
            sql("create table " + schema + "." + table + " as select * from " + table, "drop table " + table);
        }
    }

    @Test
    void tablesInTheSchemaOfAnotherServiceDoNotCount() throws SQLException {
        old("Cart|ann").persist("a1");
        snapshot(old("Cart|theirs"), "theirs");
        storeOldState("Profile|theirs", 1, "tea", "");
        moveToSchema(name + "_other", "snapshot", "durable_state");

        copy();

        assertThat(recovered("Cart|ann").events()).containsExactly("a1");
        assertThat(recovered("Cart|theirs").snapshot()).isNull();
        assertThat(join(states(BALSA_STATES).getObject("Profile|theirs")).value())
                .isEmpty();
    }

    @Test
    void aStoreWithoutSettingsIsOnlySearchedBesideTheJournal() throws SQLException {
        snapshot(old("Cart|ann").persist(tagged("a1", "red")), "ours");
        storeOldState("Profile|theirs", 1, "tea", "");
        moveToSchema(name + "_shop", "event_tag", "event_journal", "snapshot");
        restartWith("""
                jdbc-journal.tables { event_journal.schemaName = SCHEMA, event_tag.schemaName = SCHEMA }
                jdbc-snapshot-store.use-shared-db = null
                jdbc-durable-state-store.use-shared-db = null
                """.replace("SCHEMA", name + "_shop"));

        copy();

        assertThat(recovered("Cart|ann").snapshot().snapshot()).isEqualTo("ours");
        assertThat(events("red", Offset.noOffset())).containsExactly("a1");
        assertThat(join(states(BALSA_STATES).getObject("Profile|theirs")).value())
                .isEmpty();
    }
}
