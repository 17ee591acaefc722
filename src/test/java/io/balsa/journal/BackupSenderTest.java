package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.Lineage;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest.GetBackup;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.BackupPiece;
import io.balsa.role.IdleDrivenTime;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.AppliedFile;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotStoreTest;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Downloads of backups from a server that goes on writing, taking snapshots and dropping its log. */
final class BackupSenderTest {
    private static final int FRAME_BYTES = 200 << 10;
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("pekko.remote.artery.advanced.maximum-large-frame-size = " + FRAME_BYTES)
                    .withFallback(IdleDrivenTime.config()));
    private static final ManualTime TIME = ManualTime.get(KIT.system());

    private final SimDisk disk = new SimDisk();
    private final Storage storage =
            Storage.open(disk, new StorageOptions("demo", "main", NodeId.of("node-1"), true, 4096, 64 << 10, () -> 1));
    private final SimDisk shelf = new SimDisk();
    private final Backup backup = new Backup(shelf, "backup");
    private final TestProbe<AdminReply> operator = KIT.createTestProbe();
    private final ActorRef<LogRead> reader = KIT.spawn(LogReader.create(storage));

    @BeforeEach
    void aSnapshotAndALog() throws IOException {
        append(1, 100);
        snapshot(40);
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @Test
    void aBackupEndsAtTheCommitIndex() {
        Backup.Summary summary = backup.save(rest(begin(1, 90)).iterator());

        assertThat(summary.head().base().index()).isEqualTo(40);
        assertThat(summary.head().last().index()).isEqualTo(90);
        assertThat(summary.entries()).isEqualTo(50);
    }

    @Test
    void aSnapshotBeyondTheCommitIndexIsTheWholeBackup() {
        assertThat(backup.save(rest(begin(1, 30)).iterator()).head().last().index())
                .isEqualTo(40);
    }

    @Test
    void aSlowDownloadOutlivesItsSnapshotAndTheCompactionOfItsLog() throws IOException {
        BackupPiece first = begin(1, 100);
        append(101, 200);
        snapshot(200);

        assertThat(storage.snapshots().ids()).containsExactly(new EntryId(200, 1));
        assertThat(backup.save(rest(first).iterator()).entries()).isEqualTo(60);
        ask(1, GetBackup.CANCEL);
        storage.log().compact(200, 0);
        assertThat(storage.log().firstIndex()).isGreaterThan(100);
    }

    @Test
    void anAbandonedDownloadKeepsNothing() {
        begin(1, 100);

        TIME.timePasses(BackupSender.ABANDONED_AFTER);

        assertThat(ask(1, 1).refusal().orElseThrow()).contains("begin again");
        storage.log().compact(100, 0);
        assertThat(storage.log().firstIndex()).isGreaterThan(41);
    }

    @Test
    void aRepeatedRequestGetsTheSamePiece() {
        assertThat(begin(1, 90).bytes()).isEqualTo(begin(1, 100).bytes());
        byte[] second = ask(1, 1).bytes();

        assertThat(ask(1, 1).bytes()).isNotEmpty().isEqualTo(second);
        assertThat(ask(1, 3).refusal()).isPresent();
    }

    @Test
    void aDownloadWaitsForCommittedEntriesThatAreNotOnThisDisk() throws IOException {
        snapshot(100);
        begin(1, 101);
        long piece = 1;
        while (ask(1, piece).bytes().length > 0 && piece < 10) {
            piece++;
        }
        assertThat(ask(1, ++piece).bytes()).isEmpty();

        append(101, 101);

        assertThat(ask(1, ++piece).bytes()).isNotEmpty();
        assertThat(ask(1, ++piece).last()).isTrue();
    }

    @Test
    void everyPieceFitsIntoAFrame() {
        assertThat(rest(begin(1, 100))).allSatisfy(piece -> assertThat(piece).hasSizeLessThan(FRAME_BYTES));
    }

    @Test
    void theFilesOfTypedMachinesArriveAlsoWhenTheyExceedAFrame() {
        ReplicaFiles files = new ReplicaFiles(disk);
        files.saveSchemas(List.of("x".repeat(2 * FRAME_BYTES)));
        try (AppliedFile applied = files.openApplied(0)) {
            applied.refused(50);
            applied.appliedThrough(100);
        }
        List<byte[]> pieces = rest(begin(1, 40));
        backup.save(pieces.iterator());

        assertThat(pieces).allSatisfy(piece -> assertThat(piece).hasSizeLessThan(FRAME_BYTES));
        SimDisk folder = new SimDisk();
        backup.read(block -> {}).head().replayFiles().restore(folder, 90);
        assertThat(new ReplicaFiles(folder).schemas()).isEqualTo(files.schemas());
        try (AppliedFile applied = new ReplicaFiles(folder).openApplied(100)) {
            assertThat(List.of(applied.wasRefused(50), applied.has(90), applied.has(91)))
                    .containsExactly(true, true, false);
        }
    }

    @Test
    void theNumberOfDownloadsIsLimited() {
        for (int id = 0; id < BackupSender.MAX_DOWNLOADS; id++) {
            assertThat(begin(id, 100).refusal()).isEmpty();
        }
        assertThat(begin(99, 100).refusal().orElseThrow()).contains("4 backups");

        ask(0, GetBackup.CANCEL);

        assertThat(begin(99, 100).refusal()).isEmpty();
    }

    @Test
    void aBackupNamesItsHistory() {
        storage.historyStore().save(History.restored(7), Lineage.NONE, Lineage.NONE);

        assertThat(backup.save(rest(begin(1, 90)).iterator()).head().history()).isEqualTo(7);
    }

    @Test
    void aDamagedSnapshotIsNotSentToItsEnd() {
        disk.flip(storage.snapshots().list().get(0).name(), 1000, 1);
        begin(1, 100);

        assertThat(ask(1, 1).refusal()).isEmpty();
        assertThat(ask(1, 2).refusal().orElseThrow()).contains("damaged");
    }

    @Test
    void aDownloadThatIsCutOffLeavesTheOldFile() {
        List<byte[]> pieces = rest(begin(1, 100));
        backup.save(pieces.iterator());

        for (int count = 0; count < pieces.size(); count++) {
            Iterator<byte[]> cut = pieces.subList(0, count).iterator();
            assertThatThrownBy(() -> backup.save(cut)).isInstanceOf(CorruptionException.class);
        }

        assertThat(shelf.names()).containsExactly("backup");
        assertThat(backup.read(block -> {}).entries()).isEqualTo(60);
    }

    private BackupPiece begin(long id, long commitIndex) {
        reader.tell(new LogRead.BeginBackup(request(id, 0), 1, new EntryId(commitIndex, 1)));
        return operator.expectMessageClass(BackupPiece.class);
    }

    private BackupPiece ask(long id, long piece) {
        reader.tell(new LogRead.ContinueBackup(request(id, piece)));
        return operator.expectMessageClass(BackupPiece.class);
    }

    private GetBackup request(long id, long piece) {
        return new GetBackup(new Target("demo", "main"), 1, operator.getRef(), id, piece);
    }

    /** Returns all pieces of download 1. */
    private List<byte[]> rest(BackupPiece first) {
        List<byte[]> pieces = new ArrayList<>(List.of(first.bytes()));
        for (BackupPiece piece = first; !piece.last(); pieces.add(piece.bytes())) {
            piece = ask(1, pieces.size());
            assertThat(piece.refusal()).isEmpty();
            assertThat(piece.bytes()).isNotEmpty();
        }
        return pieces;
    }

    private void append(long from, long to) throws IOException {
        for (long index = from; index <= to; index++) {
            LogEntry entry = new LogEntry(new EntryId(index, 1), 0, new Payload.Command(0, 0, 0, new byte[200]));
            storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
        }
        storage.log().sync();
    }

    /** Takes a snapshot of two pieces, and drops the older snapshot and the log before it. */
    private void snapshot(long index) throws IOException {
        storage.snapshots().write(SnapshotStoreTest.snapshot(index, 1), out -> {}, out -> out.write(new byte[300_000]));
        storage.snapshots().publish(new EntryId(index, 1), 1);
        storage.log().compact(index, 0);
    }
}
