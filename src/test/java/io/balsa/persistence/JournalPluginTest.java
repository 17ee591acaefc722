package io.balsa.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.ClassicEntity.Failed;
import io.balsa.persistence.ClassicEntity.Recovered;
import io.balsa.persistence.ClassicEntity.Rejected;
import io.balsa.persistence.ClassicEntity.Stored;
import io.balsa.persistence.machine.Inspection.Erase;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import java.io.NotSerializableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal and the snapshot store under a classic actor, for what Pekko's TCK leaves out. */
final class JournalPluginTest {
    private static final int MIB = 1024 * 1024;
    private static final String COPIES = """
            copied = ${pekko.persistence.balsa.journal}
            confirmed = ${copied} { shares-data = on }
            tenant = ${confirmed} { raft.data-dir = tenant }
            copied-snapshots = ${pekko.persistence.balsa.snapshot}
            copied-state = ${pekko.persistence.balsa.state}
            copied-query = ${pekko.persistence.balsa.query}
            """;

    private static ActorSystem<Void> system;

    @BeforeAll
    static void start(@TempDir Path folder) {
        system = Applications.start(folder, COPIES);
    }

    @AfterAll
    static void stop() {
        PekkoApplications.stop(system);
    }

    private static ClassicEntity entity(String id) {
        return ClassicEntity.recover(system, id);
    }

    @Test
    void aSecondWriterFailsAndStoresNothing() {
        ClassicEntity first = entity("twice");
        ClassicEntity second = entity("twice");
        first.persist("first");

        Failed failed =
                second.act(actor -> actor.write(List.of("second", "third"))).expect(Failed.class);

        assertThat(failed.cause()).hasMessageContaining("another actor has written");
        assertThat(entity("twice").recovered().events()).containsExactly("first");
    }

    @Test
    void aSecondWriterFailsEvenAfterARejection() {
        List<Object> wrong = List.of(new Object(), new byte[2 * MIB]);
        for (Object event : wrong) {
            String id = "seat-" + wrong.indexOf(event);
            ClassicEntity first = entity(id);
            first.act(actor -> actor.write(List.of(event))).expect(Rejected.class);
            first.act(actor -> actor.write(List.of(event))).expect(Rejected.class);
            entity(id).persist("sold");

            first.act(actor -> actor.write(List.of("sold again"))).expect(Failed.class);

            assertThat(entity(id).recovered().events()).containsExactly("sold");
        }
    }

    @Test
    void aRecoveryDoesNotUseThePageOfItsSnapshotAfterAWrite() {
        ClassicEntity writer = entity("overtaken").persist("one");
        EventRequests requests = JournalClient.of(system).events();
        Waiting.join(requests.snapshot(Criteria.through("overtaken", Long.MAX_VALUE)));

        writer.persist("two");

        assertThat(Waiting.join(requests.highest("overtaken", 0))).isEqualTo(2);
    }

    @Test
    void aRecoveryFailsIfItsSnapshotWasErasedMeanwhile() {
        entity("erased").persist("secret");
        Waiting.join(JournalMachine.client(Balsa.get(system)).submit(new Erase("erased")));

        assertThatThrownBy(() -> Waiting.join(JournalClient.of(system).events().highest("erased", 1)))
                .hasMessageContaining("was erased after its snapshot 1");
    }

    @Test
    void theReadinessCheckHoldsWhileTheJournalAnswers() {
        assertThat(Waiting.join(new JournalReadiness(system.classicSystem()).get()))
                .isTrue();
    }

    @Test
    void onlyTheWritesThatAreTooLargeOrUnserializableAreRejected() {
        ClassicEntity writer = entity("rejected").act(actor -> {
            actor.write(List.of("before"));
            actor.write(List.of("beside", new byte[2 * MIB]));
            actor.write(List.of(new Object()));
            actor.write(List.of("after"));
        });

        writer.expect(Stored.class);
        assertThat(writer.expect(Rejected.class).cause()).hasMessageContaining("raft.max-command-size");
        assertThat(writer.expect(Rejected.class).sequenceNr()).isEqualTo(3);
        assertThat(writer.expect(Rejected.class).cause()).isInstanceOf(NotSerializableException.class);
        writer.expect(Stored.class);
        assertThat(entity("rejected").recovered()).isEqualTo(new Recovered(null, List.of("before", "after"), 5));
    }

    @Test
    void aTagThatIsTooLongIsRejected() {
        ClassicEntity writer = entity("tagged").act(actor -> {
            actor.write(List.of(new Tagged("refused", Set.of("€".repeat(30_000)))));
            actor.write(List.of("after"));
        });

        assertThat(writer.expect(Rejected.class).cause()).hasMessageContaining("up to 65,535 bytes");
        writer.expect(Stored.class);
    }

    @Test
    void aCopiedSectionSharesTheDataOnlyIfItSaysSo() {
        entity("shared").persist("event");

        assertThat(ClassicEntity.recover(system, "shared", "confirmed", "")
                        .recovered()
                        .events())
                .containsExactly("event");
        assertThat(failureOfRecovery("copied", "")).hasMessageContaining("set copied.shares-data = on");
        assertThat(failureOfRecovery("tenant", "")).hasMessageContaining("tenant.raft has no effect");
        assertThat(failureOfRecovery("", "copied-snapshots")).hasMessageContaining("copied-snapshots.shares-data");
        assertThatThrownBy(() -> PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, "copied-query"))
                .hasStackTraceContaining("copied-query.shares-data");
        assertThatThrownBy(() -> DurableStateStoreRegistry.get(system)
                        .getDurableStateStoreFor(JavaStateStore.class, "copied-state"))
                .hasStackTraceContaining("copied-state.shares-data");
    }

    private static Throwable failureOfRecovery(String journal, String snapshots) {
        return ClassicEntity.start(system, "shared", journal, snapshots)
                .expect(Failed.class)
                .cause();
    }

    @Test
    void aBatchBeyondOneCommandIsStoredAndReplayedInOrder() {
        List<Object> events = IntStream.range(0, 3000)
                .<Object>mapToObj(number -> number + "x".repeat(1000))
                .toList();
        ClassicEntity writer = entity("batch").act(actor -> events.forEach(event -> actor.write(List.of(event))));
        events.forEach(event -> writer.expect(Stored.class));

        assertThat(entity("batch").recovered().events()).isEqualTo(events);
    }

    @Test
    void aReplayIsWholeWhenItsEventsGrowAndShrink() {
        List<Object> events = IntStream.range(0, 4000)
                .<Object>mapToObj(number -> number + "x".repeat(number / 1000 == 1 && number % 10 == 0 ? 30_000 : 1))
                .toList();
        ClassicEntity writer = entity("uneven").act(actor -> events.forEach(event -> actor.write(List.of(event))));
        events.forEach(event -> writer.expect(Stored.class));

        assertThat(entity("uneven").recovered().events()).isEqualTo(events);
    }

    /** An actor sends its next batch as soon as Pekko has begun to confirm the events of the one before. */
    @Test
    void theHandlersOfOneBatchRunBeforeThoseOfTheNext() {
        List<Object> events = IntStream.range(0, 5000).<Object>mapToObj(n -> n).toList();
        ClassicEntity writer = entity("deferred");
        for (int round = 0; round < 10; round++) {
            List<Object> handled = new ArrayList<>();
            writer.act(actor -> actor.persistAllAsync(events, handled::add))
                    .act(actor -> actor.<Object>deferAsync("deferred", last -> actor.tell(List.of(last, handled))));

            assertThat(writer.expect(Object.class)).isEqualTo(List.of("deferred", events));
        }
    }

    @Test
    void aLongDeletionSparesTheEventsThatFollowIt() {
        ClassicEntity writer =
                entity("deleted").persist(IntStream.range(0, 5000).boxed().toArray());

        writer.act(actor -> actor.deleteMessages(Long.MAX_VALUE)).act(actor -> actor.write(List.of("later")));

        assertThat(List.of(writer.expect(Object.class), writer.expect(Object.class)))
                .hasExactlyElementsOfTypes(Stored.class, DeleteMessagesSuccess.class);
        assertThat(entity("deleted").recovered()).isEqualTo(new Recovered(null, List.of("later"), 5001));
    }

    @Test
    void aSnapshotOf20MegabytesIsLoadedAndDeleted() {
        byte[] state = new byte[20_000_000];
        new Random(1).nextBytes(state);
        ClassicEntity writer = entity("large").persist("event");

        writer.act(actor -> actor.saveSnapshot(state)).expect(SaveSnapshotSuccess.class);
        assertThat((byte[]) entity("large").recovered().snapshot().snapshot()).isEqualTo(state);

        writer.act(actor -> actor.deleteSnapshot(1)).expect(DeleteSnapshotSuccess.class);
        assertThat(entity("large").recovered()).isEqualTo(new Recovered(null, List.of("event"), 1));
    }

    @Test
    void aFailedSaveKeepsTheSnapshotOfTheSameNumber() {
        ClassicEntity writer = entity("kept").persist("event");
        writer.act(actor -> actor.saveSnapshot("good")).expect(SaveSnapshotSuccess.class);

        writer.act(actor -> actor.saveSnapshot(new Object())).expect(SaveSnapshotFailure.class);

        assertThat(entity("kept").recovered().snapshot().snapshot()).isEqualTo("good");
        writer.act(actor -> actor.deleteSnapshot(1)).expect(DeleteSnapshotSuccess.class);
        assertThat(entity("kept").recovered().snapshot()).isNull();
    }
}
