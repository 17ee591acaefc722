package io.balsa.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.persistence.ClassicEntity.Failed;
import io.balsa.persistence.ClassicEntity.Stored;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plug-ins at a full quota and in an outage. */
@Tag("long")
final class JournalFaultsTest {
    @TempDir
    private Path folder;

    private ActorSystem<Void> system;

    @AfterEach
    void stop() {
        PekkoApplications.stop(system);
    }

    @Test
    void atAFullQuotaWritesFailButRecoveriesAndDeletionsGoOn() {
        system = Applications.start(folder, "raft.store.quota = 1 MiB");
        ClassicEntity full = ClassicEntity.recover(system, "full").persist("first");
        full.act(actor -> actor.saveSnapshot(new byte[600_000])).expect(SaveSnapshotSuccess.class);
        full.persist((Object) new byte[600_000]);

        for (int writer = 0; writer < 20; writer++) { // Pekko's circuit breaker would open after ten
            Failed failed = ClassicEntity.recover(system, "refused")
                    .act(actor -> actor.write(List.of("event")))
                    .expect(Failed.class);
            assertThat(failed.cause()).hasMessageContaining("quota");
        }
        full.act(actor -> actor.saveSnapshot("state")).expect(SaveSnapshotFailure.class);
        assertThat(ClassicEntity.recover(system, "full").recovered().events()).hasSize(1);

        full.act(actor -> actor.deleteSnapshot(1)).expect(DeleteSnapshotSuccess.class);
        full.act(actor -> actor.deleteMessages(2)).expect(DeleteMessagesSuccess.class);
        ClassicEntity.recover(system, "refused").persist((Object) new byte[600_000]);
    }

    @Test
    void aSnapshotThatDoesNotFitLeavesRoomForEvents() {
        system = Applications.start(folder, "raft.store.quota = 1 MiB");
        ClassicEntity writer = ClassicEntity.recover(system, "large").persist("first");

        writer.act(actor -> actor.saveSnapshot(new byte[3_000_000])).expect(SaveSnapshotFailure.class);

        writer.persist("second");
    }

    @Test
    void aClientOfNodesWithoutTheStateMachineSaysWhatIsMissing() throws Exception {
        try (TestCluster cluster = TestCluster.startSingleNode();
                LogLines log = new LogLines(Level.WARN)) {
            system = Applications.start(folder, PekkoApplications.clientOf(cluster));

            assertThatThrownBy(
                            () -> Applications.all(Applications.queries(system).currentPersistenceIds(), system))
                    .hasRootCauseInstanceOf(RefusedException.class);

            for (String hint : List.of(JournalMachine.class.getName(), "no raft.node-id")) {
                log.await(hint);
            }
        }
    }

    @Test
    void aLiveQueryOutlastsAnOutageThatFailsACurrentOne() {
        try (TestCluster cluster = TestCluster.of(
                        () -> NamedMachines.of(new KeyValueMachine()).with(JournalMachine.NAME, new JournalMachine()))
                .nodes(1)
                .start()) {
            system = Applications.start(folder, PekkoApplications.clientOf(cluster) + "raft.client.timeout = 1 s");
            TestNode node = cluster.leader();
            node.crash();
            BalsaReadJournal queries = Applications.queries(system);
            var live = queries.eventsByTag("tag", Offset.noOffset()).runWith(Sink.head(), system);

            for (int round = 0; round < 2; round++) {
                assertThatThrownBy(() -> join(queries.currentPersistenceIds().run(system)))
                        .hasRootCauseInstanceOf(UnavailableException.class);
            }
            assertThat(join(new JournalReadiness(system.classicSystem()).get())).isFalse();
            node.restart();
            ActorSystem<Void> patient = Applications.start(folder, PekkoApplications.clientOf(cluster));
            try {
                ClassicEntity.recover(patient, "back")
                        .act(actor -> actor.write(List.of(new Tagged("event", Set.of("tag")))))
                        .expect(Stored.class);
                assertThat(join(live).event()).isEqualTo("event");
            } finally {
                PekkoApplications.stop(patient);
            }
        }
    }
}
