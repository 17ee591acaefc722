package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static io.balsa.persistence.Applications.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.persistence.ClassicEntity.Recovered;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a list of events in, with the snapshots of Pekko's local store. */
@Tag("long")
final class JournalImportTest {
    private static final List<EventEnvelope> OLD = new CopyOnWriteArrayList<>();
    private static final String SETTINGS = """
            jdbc-read-journal.class = "io.balsa.persistence.JournalImportTest$OldJournal"
            jdbc-snapshot-store = ${pekko.persistence.snapshot-store.local} { dir = ${raft.data-dir}/snapshots }
            """;

    private ActorSystem<Void> system;

    /** The queries of the other journal. */
    public static final class OldJournal
            implements ReadJournalProvider, ReadJournal, CurrentPersistenceIdsQuery, CurrentEventsByPersistenceIdQuery {
        @Override
        public OldJournal scaladslReadJournal() {
            return this;
        }

        @Override
        public OldJournal javadslReadJournal() {
            return this;
        }

        @Override
        public Source<String, NotUsed> currentPersistenceIds() {
            return Source.from(
                    OLD.stream().map(EventEnvelope::persistenceId).distinct().toList());
        }

        @Override
        public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(String id, long from, long to) {
            return Source.from(OLD).filter(one -> one.persistenceId().equals(id) && one.sequenceNr() >= from);
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        OLD.clear();
        system = Applications.start(folder, SETTINGS);
    }

    @AfterEach
    void stop() {
        PekkoApplications.stop(system);
    }

    private static void add(String id, long number, Object event) {
        OLD.add(new EventEnvelope(Offset.noOffset(), id, number, event, 1000 + number));
    }

    private CompletionStage<Offset> copy() {
        // begin import
        CompletionStage<Offset> copied =
                JournalImport.run(system, "jdbc-read-journal", "jdbc-snapshot-store", envelope -> Set.of("carts"));
        // end import
        return copied;
    }

    @Test
    void keepsNumbersTimesAndSnapshotsAndContinuesWhereItHasStopped() {
        ClassicEntity.recover(system, "ann", "pekko.persistence.journal.inmem", "jdbc-snapshot-store")
                .persist("one", "two")
                .act(actor -> actor.saveSnapshot("both"))
                .expect(SaveSnapshotSuccess.class);
        add("ann", 3, "three");
        add("bob", 1, "one");
        join(copy());
        add("ann", 5, "five");

        Offset end = join(copy());

        Recovered ann = ClassicEntity.recover(system, "ann").recovered();
        assertThat(ann.snapshot().snapshot()).isEqualTo("both");
        assertThat(ann.events()).containsExactly("three", "five");
        assertThat(ann.lastSequenceNr()).isEqualTo(5);
        List<EventEnvelope> carts =
                all(Applications.queries(system).currentEventsByTag("carts", Offset.noOffset()), system);
        assertThat(carts).extracting(EventEnvelope::timestamp).containsExactlyInAnyOrder(1003L, 1001L, 1005L);
        assertThat(carts.get(2).offset()).isEqualTo(end);
    }

    @Test
    void neverContinuesAnEntityThatHasRunOnBalsa() {
        add("ann", 1, "old");
        add("ann", 2, "older");
        ClassicEntity.recover(system, "ann").persist("new");

        assertThatThrownBy(() -> join(copy())).hasMessageContaining("ann has already run on Balsa");

        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).containsExactly("new");
    }

    @Test
    void copiesTheSnapshotOfAnEntityThatOnlyTheCallerLists() {
        ClassicEntity.recover(system, "emptied", "pekko.persistence.journal.inmem", "jdbc-snapshot-store")
                .persist("one")
                .act(actor -> actor.saveSnapshot("state"))
                .expect(SaveSnapshotSuccess.class);
        add("ann", 1, "one");
        Source<String, NotUsed> withSnapshots = Source.from(List.of("ann", "emptied"));

        join(JournalImport.run(system, "jdbc-read-journal", "jdbc-snapshot-store", any -> Set.of(), withSnapshots));

        Recovered emptied = ClassicEntity.recover(system, "emptied").recovered();
        assertThat(emptied.snapshot().snapshot()).isEqualTo("state");
        assertThat(emptied.lastSequenceNr()).isEqualTo(1);
        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).containsExactly("one");
    }

    @Test
    void neverCopiesHalfOfASplitEvent() {
        add("ann", 1, "x".repeat(300_000));
        add("ann", 1, "x".repeat(300_000));

        assertThatThrownBy(() -> join(copy())).hasMessageContaining("splits event 1 of ann");

        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).isEmpty();
    }

    @Test
    void failsWithoutTheOtherSnapshotStore() {
        add("ann", 1, "one");

        assertThatThrownBy(() -> join(JournalImport.run(system, "jdbc-read-journal", "misspelt", any -> Set.of())))
                .hasMessageContaining("misspelt");
    }
}
