package io.balsa.machine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.RecordingMachine;
import io.balsa.machine.replica.Digester;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.ClientReply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The applier takes and installs snapshots (§7). */
final class ApplierSnapshotTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final Configuration MEMBERS =
            Configuration.of(Map.of(NodeId.of("n1"), "pekko://raft@127.0.0.1:1/user/raft"));

    private final ApplierHarness applierHarness = ApplierHarness.of(KIT);

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    @Test
    void nothingIsTakenBeforeAConfigurationIsKnown() {
        commit(ApplierHarness.commands(1, 3));

        applierHarness.applier.tell(new Applier.TakeSnapshot());

        assertThat(applierHarness.raft.receiveMessage()).isInstanceOf(Local.SnapshotRefused.class);
    }

    @Test
    void aServerThatHasAppliedNothingSinceItsStartSaysSo() {
        applierHarness.applier.tell(new Applier.TakeSnapshot());

        assertThat(applierHarness
                        .raft
                        .expectMessageClass(Local.SnapshotRefused.class)
                        .reason())
                .contains("has not applied its log yet", "try again");
    }

    @Test
    void aSnapshotSaysWhatItIncludesAndIsReadBack() {
        commit(configured(4));

        applierHarness.applier.tell(new Applier.TakeSnapshot());

        Snapshot taken = applierHarness
                .raft
                .expectMessageClass(Local.SnapshotWritten.class)
                .snapshot();
        assertThat(taken.last()).isEqualTo(new EntryId(4, 1));
        assertThat(taken.members()).isEqualTo(MEMBERS);
        Digester.Hashed before = applierHarness.settled();
        applierHarness.store.publish(taken.last(), 1);
        ApplierHarness other = ApplierHarness.on(KIT, applierHarness.store);
        other.applier.tell(new Applier.Install(taken));
        other.expectApplied(4);
        assertThat(other.settled()).isEqualTo(before);
        assertThat(other.applied.get()).isEqualTo(4);
    }

    @Test
    void oneIsTakenAtATimeAndTheSameIsNotTakenTwice() {
        commit(configured(4));
        applierHarness.applier.tell(new Applier.TakeSnapshot());
        applierHarness.raft.expectMessageClass(Local.SnapshotWritten.class);

        applierHarness.applier.tell(new Applier.TakeSnapshot());
        commit(ApplierHarness.commands(5, 6));
        applierHarness.applier.tell(new Applier.SnapshotEnded(OptionalLong.of(100)));
        applierHarness.applier.tell(new Applier.TakeSnapshot());
        assertThat(applierHarness
                        .raft
                        .expectMessageClass(Local.SnapshotWritten.class)
                        .snapshot()
                        .last()
                        .index())
                .isEqualTo(6);
        applierHarness.applier.tell(new Applier.SnapshotEnded(OptionalLong.of(100)));
        applierHarness.applier.tell(new Applier.TakeSnapshot());

        applierHarness.raft.expectMessageClass(Local.SnapshotRefused.class);
    }

    /** The limit of the harness is a thousand bytes. */
    @Test
    void oneIsTakenWhenSoMuchWasAppliedAndAfterAFailureNotAtOnce() {
        commitUntilTaken();
        applierHarness.applier.tell(new Applier.SnapshotEnded(OptionalLong.empty()));
        commit(ApplierHarness.commands(61, 62));
        applierHarness.settled();

        applierHarness.time.timePasses(ApplierHarness.TIMEOUT);

        assertThat(taken()).isEqualTo(62);
    }

    /** The expansion factor of the harness is two. */
    @Test
    void theLargerTheLastOneTheLaterTheNext() {
        long perEntry = configured(60).bytes() / 60;
        commitUntilTaken();
        applierHarness.applier.tell(new Applier.SnapshotEnded(OptionalLong.of(50 * perEntry)));
        commit(ApplierHarness.commands(61, 150));
        applierHarness.settled();

        applierHarness.applier.tell(new Applier.Committed(165, List.of(ApplierHarness.commands(151, 165)), List.of()));

        assertThat(taken()).isEqualTo(165);
    }

    private long taken() {
        return applierHarness
                .raft
                .expectMessageClass(Local.SnapshotWritten.class)
                .snapshot()
                .last()
                .index();
    }

    /** Older entries that are being read are then ignored, and clients of skipped entries get a rejection. */
    @Test
    void anInstallationOvertakesWhatWaits() {
        Snapshot snapshot = commitUntilTaken();
        ApplierHarness other = ApplierHarness.on(KIT, applierHarness.store);
        Applier.Waiting waiting = new Applier.Waiting(new EntryId(5, 1), new EntryId(5, 1), other.client(), 77, 0);
        other.applier.tell(new Applier.Committed(9, List.of(), List.of(waiting)));

        other.applier.tell(new Applier.Install(snapshot));

        ClientReply.Rejected told = other.expectReply(ClientReply.Rejected.class);
        assertThat(told.reason()).isEqualTo(ClientReply.Reason.LEADERSHIP_LOST);
        other.expectApplied(60);
        other.expectApplied(60);
        other.reads(ApplierHarness.commands(1, 9));
        other.applier.tell(new Applier.Committed(62, List.of(ApplierHarness.commands(61, 62)), List.of()));
        other.expectApplied(62);
    }

    @Test
    void anOlderSnapshotTakesNothingBack() {
        Snapshot snapshot = commitUntilTaken();
        commit(ApplierHarness.commands(61, 62));
        Digester.Hashed before = applierHarness.settled();

        applierHarness.applier.tell(new Applier.Install(snapshot));

        applierHarness.expectApplied(62);
        assertThat(applierHarness.settled()).isEqualTo(before);
    }

    @Test
    void aFrozenStateIsWrittenByAnother() {
        ApplierHarness freezing = ApplierHarness.freezing(KIT);
        freezing.applier.tell(new Applier.Committed(4, List.of(configured(4)), List.of()));
        freezing.expectApplied(4);

        freezing.applier.tell(new Applier.TakeSnapshot());

        assertThat(freezing.writer.receiveMessage()).isInstanceOf(SnapshotWriter.Write.class);
    }

    @Test
    void aSessionThatIsOpenedAfterTheFreezeIsNotInTheSnapshot() throws IOException {
        ApplierHarness freezing = ApplierHarness.freezing(KIT);
        freezing.commit(4, configured(4));
        freezing.applier.tell(new Applier.TakeSnapshot());
        freezing.commit(5, Entries.of(ApplierHarness.entry(5, 1, new Payload.OpenSession(10, 10))));
        freezing.settled();

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        freezing.writer
                .expectMessageClass(SnapshotWriter.Write.class)
                .sessions()
                .write(written);
        Sessions restored = new Sessions(HostedMachine.of(new RecordingMachine()));
        restored.read(new DataInputStream(new ByteArrayInputStream(written.toByteArray())));
        assertThat(restored.count()).isZero();
    }

    private void commit(Entries entries) {
        applierHarness.applier.tell(new Applier.Committed(entries.last().index(), List.of(entries), List.of()));
        applierHarness.expectApplied(entries.last().index());
    }

    /** Commits entries until a snapshot is due, and lets it succeed. */
    private Snapshot commitUntilTaken() {
        applierHarness.applier.tell(new Applier.Committed(60, List.of(configured(60)), List.of()));
        Snapshot taken = applierHarness
                .raft
                .expectMessageClass(Local.SnapshotWritten.class)
                .snapshot();
        applierHarness.expectApplied(60);
        applierHarness.store.publish(taken.last(), 1);
        return taken;
    }

    /** Returns entries of term 1 up to {@code last}. The first is a configuration. */
    private static Entries configured(long last) {
        LogEntry first = new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(MEMBERS));
        return Entries.concat(List.of(Entries.of(first), ApplierHarness.commands(2, last)));
    }
}
