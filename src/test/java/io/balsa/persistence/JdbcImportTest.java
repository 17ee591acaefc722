package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.pekko.Balsa;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.JournalMachine;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports from H2, which here ignores case as MariaDB does. The tests of this class hold for any database. */
@Tag("long")
final class JdbcImportTest extends JdbcImportCases {
    @Override
    Database createDatabase() {
        return new Database("H2Profile", "jdbc:h2:mem:" + name + ";DATABASE_TO_UPPER=false;IGNORECASE=true", true);
    }

    @Test
    void aProjectionContinuesEvenIfAllStatesAreDeleted() throws SQLException {
        storeOldState("Profile|removed", 1, "rice", "profiles");
        join(states("jdbc-durable-state-store").deleteObject("Profile|removed", 1));

        // begin import
        CompletionStage<Offset> imported = JournalImport.fromJdbc(system);
        // end import
        join(imported);

        join(states(BALSA_STATES).upsertObject("Profile|new", 1, "jam", "profiles"));
        assertThat(changed("profiles", Offset.sequence(1))).containsExactly("Profile|new");
    }

    @Test
    void aSecondImportRevivesNothingAndFailsIfTheOriginalHasChanged() {
        old("Cart|ann").persist(tagged("a1", "red"));
        old("Cart|bob").persist("b1");
        copyWithSnapshotsOf("jdbc-snapshot-store");
        join(JournalMachine.client(Balsa.get(system)).submit(new Erase("Cart|ann")));

        copy();

        assertThat(recovered("Cart|ann").events()).isEmpty();
        old("Cart|bob").persist("late");
        assertThatThrownBy(this::copy).hasMessageContaining("Cart|bob: it has changed in the other journal");
        assertThat(recovered("Cart|bob").events()).containsExactly("b1");
    }

    @Test
    void aProjectionFailsRatherThanRepeatWhatALaterImportHasAdded() {
        old("Cart|ann").persist(tagged("a1", "red"));
        join(JournalImport.run(system, "jdbc-read-journal", "jdbc-snapshot-store", _ -> Set.of("carts")));
        old("Cart|late").persist(tagged("late", "red"));

        join(JournalImport.run(system, "jdbc-read-journal", "jdbc-snapshot-store", _ -> Set.of("carts")));

        assertThat(events("red", Offset.sequence(1))).containsExactly("late");
        assertThat(events("carts", Offset.noOffset())).containsExactly("a1", "late");
        assertThatThrownBy(() -> events("red", Offset.sequence(2))).hasMessageContaining("is from another journal");
    }

    @Test
    void aTableThatIsOutdatedOrLacksAnEntityTypeMustBeNamed() throws SQLException {
        ClassicEntity ann = snapshot(old("Cart|ann").persist("a"), "a");
        delete(old("Queue|mail").persist("sent", "due"), 1);
        assertThatThrownBy(this::copy).hasMessageContaining("Queue|mail: its events up to number 1 are deleted");
        sql("delete from event_journal where persistence_id = 'Queue|mail'");
        delete(ann.persist("b", "c"), 2);
        assertThatThrownBy(this::copy).hasMessageContaining("Cart|ann: its events up to number 2 are deleted");

        copyWithSnapshotsOf("jdbc-snapshot-store");

        assertThat(recovered("Cart|ann").events()).containsExactly("c");
    }

    @Test
    void anApplicationThatDeletesWithoutSnapshotsSaysSo() {
        delete(old("Queue|mail").persist("sent", "due"), 1);
        assertThatThrownBy(this::copy).hasMessageContaining("name pekko.persistence.no-snapshot-store");

        copyWithSnapshotsOf("pekko.persistence.no-snapshot-store");

        assertThat(recovered("Queue|mail").events()).containsExactly("due");
    }

    @Test
    void anApplicationWithOnlyDurableStatesNeedsNoJournal() throws SQLException {
        storeOldState("Profile|ann", 1, "tea", "");
        sql("drop table snapshot", "drop table event_journal cascade");
        assertThatThrownBy(this::copy).as("tags without events").hasMessageContaining("table event_journal");
        sql("drop table event_tag");
        copy();
        restartWith("jdbc-journal.use-shared-db = null, jdbc-snapshot-store.use-shared-db = null");

        copy();

        assertThat(join(states(BALSA_STATES).getObject("Profile|ann")).value()).contains("tea");
    }

    @Test
    void refusesTagsThatItCannotPlaceAndAJournalWithoutTheEventAdapters() throws SQLException {
        old("Cart|ann").persist(250L);
        sql(
                "drop table event_tag",
                "create table event_tag (event_id bigint, entity varchar, number bigint, tag varchar)",
                "insert into event_tag values (null, 'Cart|ann', 1, 'red')");
        assertThatThrownBy(this::copy).hasMessageContaining("tables.event_tag.columnNames");
        String columns =
                "jdbc-journal.tables.event_tag.columnNames { persistenceId = entity, sequenceNumber = number }";

        restartWith("pekko.persistence.balsa.journal.event-adapter-bindings = null");
        assertThatThrownBy(this::copy).hasMessageContaining("copy its event-adapters");
        restartWith(columns);
        copy();

        assertThat(events("red", Offset.noOffset())).containsExactly(250L);
    }
}
