package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static io.balsa.persistence.Applications.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.ClassicEntity.Recovered;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.JournalMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports what Pekko's JDBC plug-in has written to H2. */
@Tag("long")
final class JdbcImportTest {
    private static final String SETTINGS = """
            adapters {
              event-adapters.cents = "io.balsa.persistence.JdbcImportTest$Cents"
              event-adapter-bindings."java.lang.Long" = cents
            }
            pekko.persistence.balsa.journal = ${adapters}
            jdbc-journal = ${adapters} { use-shared-db = slick }
            jdbc-snapshot-store.use-shared-db = slick
            jdbc-read-journal { use-shared-db = slick, refresh-interval = 50 ms }
            jdbc-read-journal.journal-sequence-retrieval { query-delay = 20 ms, ask-timeout = 1 m }
            jdbc-durable-state-store.use-shared-db = slick
            pekko-persistence-jdbc.shared-databases.slick {
              profile = "slick.jdbc.H2Profile$"
              db { numThreads = 4, maxConnections = 4, minConnections = 1, driver = org.h2.Driver }
              db.url = "jdbc:h2:mem:"${raft.data-dir}";DATABASE_TO_UPPER=false"
            }
            """;

    private ActorSystem<Void> system;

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

    @BeforeEach
    void fillTheDatabase(@TempDir Path folder) {
        system = Applications.start(folder, SETTINGS);
        join(SchemaUtils.createIfNotExists(system));
        ClassicEntity ann = old("Cart|ann").persist(tagged("a1", "red", "blue"), 250L);
        old("Cart|bob").persist(tagged("b1", "red"));
        ann.persist(tagged("a3", "red"));
        ClassicEntity compacted = old("Cart|compacted");
        for (String state : List.of("first", "second")) {
            compacted.persist("event").act(actor -> actor.saveSnapshot(state)).expect(SaveSnapshotSuccess.class);
        }
        compacted.persist("event").act(actor -> actor.deleteMessages(3)).expect(DeleteMessagesSuccess.class);
        join(states("jdbc-durable-state-store").upsertObject("Profile|ann", 1, "tea", "profiles"));
        join(states("jdbc-durable-state-store").upsertObject("Profile|ann", 2, "rice", "profiles"));
    }

    @AfterEach
    void stop() {
        PekkoApplications.stop(system);
    }

    private ClassicEntity old(String id) {
        return ClassicEntity.recover(system, id, "jdbc-journal", "jdbc-snapshot-store");
    }

    private Recovered recovered(String id) {
        return ClassicEntity.recover(system, id).recovered();
    }

    private static Tagged tagged(Object event, String... tags) {
        return new Tagged(event, Set.of(tags));
    }

    /** Pekko ignores the class, and a class literal would be raw. */
    private DurableStateUpdateStore<String> states(String plugin) {
        return DurableStateStoreRegistry.get(system)
                .<DurableStateUpdateStore<String>>getDurableStateStoreFor(null, plugin);
    }

    private List<String> shown(Source<EventEnvelope, ?> events) {
        return all(events.map(one -> one.offset() + " " + one.event() + " " + one.timestamp()), system);
    }

    @Test
    void bringsManifestsTagsOffsetsHighestNumbersSnapshotsAndStates() {
        // begin import
        CompletionStage<Offset> imported = JournalImport.fromJdbc(system);
        // end import
        Offset end = join(imported);

        assertThat(recovered("Cart|ann").events()).containsExactly("a1", 250L, "a3");
        assertThat(recovered("Cart|compacted").snapshot().snapshot()).isEqualTo("second");
        assertThat(recovered("Cart|compacted").lastSequenceNr()).isEqualTo(3);
        assertThat(join(states("pekko.persistence.balsa.state").getObject("Profile|ann")))
                .extracting(state -> state.value().orElseThrow(), GetObjectResult::revision)
                .containsExactly("rice", 2L);
        JdbcReadJournal jdbc =
                PersistenceQuery.get(system).getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
        BalsaReadJournal balsa = Applications.queries(system);
        assertThat(shown(balsa.currentEventsByTag("red", Offset.sequence(1))))
                .hasSize(2)
                .isEqualTo(shown(jdbc.currentEventsByTag("red", Offset.sequence(1))));
        assertThat(shown(balsa.currentEventsByTag("blue", Offset.noOffset()))).hasSize(1);

        ClassicEntity.recover(system, "Cart|bob").persist(tagged("new", "red"));

        assertThat(all(balsa.currentEventsByTag("red", end).map(EventEnvelope::event), system))
                .containsExactly("new");
    }

    @Test
    void aSecondImportRevivesNothingAndFailsIfTheOriginalHasChanged() {
        join(JournalImport.run(system, "jdbc-read-journal", "jdbc-snapshot-store", _ -> Set.of()));
        join(JournalMachine.client(Balsa.get(system)).submit(new Erase("Cart|ann")));

        join(JournalImport.fromJdbc(system));

        assertThat(recovered("Cart|ann").events()).isEmpty();
        old("Cart|bob").persist("late");
        assertThatThrownBy(() -> join(JournalImport.fromJdbc(system)))
                .hasMessageContaining("Cart|bob: it has changed in the other journal");
        assertThat(recovered("Cart|bob").events()).containsExactly("b1");
    }
}
