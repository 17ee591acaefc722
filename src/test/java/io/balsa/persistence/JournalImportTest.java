package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static io.balsa.persistence.Applications.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.persistence.ClassicEntity.Failed;
import io.balsa.persistence.ClassicEntity.Recovered;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports from plug-ins other than JDBC's: Pekko's journal in memory, and its local snapshot store. */
@Tag("long")
final class JournalImportTest {
    private static final String SETTINGS = """
            old.journal = ${pekko.persistence.journal.inmem}
            old.snapshot = ${pekko.persistence.snapshot-store.local} { dir = ${raft.data-dir}/snapshots }
            old.query.class = "io.balsa.persistence.JournalImportTest$OldQueries"
            adapted = ${old} {
              journal.event-adapters.twice = "io.balsa.persistence.QueryPluginTest$Twice"
              journal.event-adapter-bindings."java.lang.Long" = twice
            }
            """;

    private ActorSystem<Void> system;

    /** Lists one entity. */
    public static final class OldQueries implements ReadJournalProvider, ReadJournal, CurrentPersistenceIdsQuery {
        @Override
        public OldQueries scaladslReadJournal() {
            return this;
        }

        @Override
        public OldQueries javadslReadJournal() {
            return this;
        }

        @Override
        public Source<String, NotUsed> currentPersistenceIds() {
            return Source.single("ann");
        }
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        system = Applications.start(folder, SETTINGS);
    }

    @AfterEach
    void stop() {
        PekkoApplications.stop(system);
    }

    private ClassicEntity old(String id) {
        return ClassicEntity.recover(system, id, "old.journal", "old.snapshot");
    }

    private CompletionStage<Offset> copy() {
        return JournalImport.run(system, "old.query", "old.snapshot", envelope -> Set.of("carts"));
    }

    @Test
    void bringsAllPagesWithTheSnapshotAndLaterAnEntityThatWasForgotten() {
        ClassicEntity ann = old("ann").persist(IntStream.range(0, 1200).boxed().toArray());
        ann.act(actor -> actor.saveSnapshot("all")).expect(SaveSnapshotSuccess.class);
        ann.persist("last");
        old("emptied").persist("a", "b").act(actor -> actor.deleteMessages(2)).expect(DeleteMessagesSuccess.class);

        Offset end = join(copy());

        List<EventEnvelope> carts =
                all(Applications.queries(system).currentEventsByTag("carts", Offset.noOffset()), system);
        assertThat(carts).hasSize(1201).last().extracting(EventEnvelope::offset).isEqualTo(end);
        ClassicEntity moved = ClassicEntity.recover(system, "ann");
        assertThat(moved.recovered().snapshot().snapshot()).isEqualTo("all");
        assertThat(moved.recovered().events()).containsExactly("last");
        moved.persist("on Balsa");

        join(JournalImport.run(system, "old.query", "old.snapshot", _ -> Set.of("carts"), Source.single("emptied")));

        assertThat(ClassicEntity.recover(system, "emptied").recovered()).isEqualTo(new Recovered(null, List.of(), 2));
        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).containsExactly("last", "on Balsa");
    }

    @Test
    void neverContinuesAnEntityThatHasRunOnBalsaEvenIfItsEventsAreDeleted() {
        old("ann").persist("old", "older");
        ClassicEntity.recover(system, "ann")
                .persist("new")
                .act(actor -> actor.deleteMessages(1))
                .expect(DeleteMessagesSuccess.class);

        assertThatThrownBy(() -> join(copy())).hasMessageContaining("ann: it has already run on Balsa");

        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).isEmpty();
    }

    @Test
    void keepsEntitiesOutAfterAFailureAndThenContinues() {
        old("ann").persist(IntStream.range(0, 5000).boxed().toArray()).persist("last");
        CompletionStage<Offset> failing = JournalImport.run(system, "old.query", "old.snapshot", envelope -> {
            assertThat(envelope.event()).isNotEqualTo("last");
            return Set.of("carts");
        });
        assertThatThrownBy(() -> join(failing)).hasMessageContaining("last");
        assertThat(ClassicEntity.start(system, "ann", "", "")
                        .expect(Failed.class)
                        .cause())
                .hasMessageContaining("an import into this journal is unfinished");

        join(copy());

        assertThat(ClassicEntity.recover(system, "ann").recovered().events()).hasSize(5001);
    }

    @Test
    void aFailedImportCanBeDiscarded() {
        old("ann").persist("fits", new byte[2 << 20]);
        assertThatThrownBy(() -> join(copy())).hasMessageContainingAll("cannot import ann", "raft.max-command-size");

        join(JournalImport.discard(system));

        assertThat(ClassicEntity.recover(system, "ann").recovered().lastSequenceNr())
                .isZero();
    }

    @Test
    void refusesWhatItWouldCopyWrongly() {
        assertThatThrownBy(() -> join(JournalImport.run(system, "old.query", "misspelt", _ -> Set.of())))
                .hasMessageContaining("misspelt");
        assertThatThrownBy(() -> join(JournalImport.run(system, "adapted.query", "old.snapshot", _ -> Set.of())))
                .hasMessageContaining("move event-adapters");
        assertThatThrownBy(() ->
                        join(JournalImport.run(system, BalsaReadJournal.IDENTIFIER, "old.snapshot", _ -> Set.of())))
                .hasMessageContaining("Balsa's own");
    }
}
