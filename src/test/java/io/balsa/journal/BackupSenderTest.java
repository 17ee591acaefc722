package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.session.Sessions;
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
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.IdleDrivenTime;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.AppliedFile;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.SnapshotStoreTest;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.ForcedConfiguration;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads of backups from a server that goes on writing, taking snapshots and dropping its log. */
final class BackupSenderTest {
    private static final int FRAME_BYTES = 200 << 10;
    private static final byte[] STATE = new byte[300_000];
    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("pekko.remote.artery.advanced.maximum-large-frame-size = " + FRAME_BYTES)
                    .withFallback(IdleDrivenTime.config()));
    private static final ManualTime TIME = ManualTime.get(KIT.system());

    private final SimDisk disk = new SimDisk();
    private final Storage storage =
            Storage.open(disk, new StorageOptions("demo", "main", NodeId.of("node-1"), true, 4096, 64 << 10, () -> 1));
    private final SimDisk shelf = new SimDisk();
    private final Backup backup = new Backup(shelf, "backup", "backup.tmp");
    private final TestProbe<AdminReply> operator = KIT.createTestProbe();
    private final ActorRef<LogRead> reader = KIT.spawn(LogReader.create(storage, Sessions::copyWithoutReplies));

    private final List<CorruptionException> reported = new CopyOnWriteArrayList<>();

    @BeforeEach
    void aSnapshotAndALog() throws IOException {
        storage.snapshots().onDamage(reported::add);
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
        assertThat(reported).singleElement().matches(damage -> damage.file().endsWith(".snapshot"));
    }

    @Test
    void aSnapshotWithADamagedHeaderIsReported() {
        disk.flip(storage.snapshots().list().get(0).name(), 30, 1);

        begin(1, 100);

        assertThat(reported).singleElement().matches(damage -> damage.file().endsWith(".snapshot"));
    }

    @Test
    void aDamagedEntryIsReported() {
        disk.names().stream().filter(name -> name.endsWith(".log")).forEach(name -> disk.flip(name, 300, 1));

        BackupPiece piece = begin(1, 100);
        for (long next = 1; piece.refusal().isEmpty() && !piece.last(); next++) {
            piece = ask(1, next);
        }

        assertThat(reported).singleElement().matches(CorruptionException::isOfLog);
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

    @Test
    void aBackupOfTheLiveDataIsTheNextCleanSnapshotWithoutTheLog() throws IOException {
        BackupPiece first = beginLive(60);
        assertThat(first.bytes()).isEmpty();
        snapshot(70);
        reader.tell(new LogRead.BackupSnapshotSaved(new EntryId(70, 1), 59));
        assertThat(askAndWait(1).bytes())
                .as("the snapshot may have what entry 60 has deleted")
                .isEmpty();

        snapshot(80);
        reader.tell(new LogRead.ContinueBackup(request(1, 2)));
        reader.tell(new LogRead.BackupSnapshotSaved(new EntryId(80, 1), 60));
        BackupPiece held = operator.expectMessageClass(BackupPiece.class);
        Backup.Summary summary = backup.save(rest(held, 3).iterator());

        assertThat(summary.head().base()).isEqualTo(summary.head().last()).isEqualTo(new EntryId(80, 1));
        assertThat(summary.entries()).isZero();
    }

    @Test
    void aBackupOfTheLiveDataHasTheSessionsWithoutTheirReplies() throws IOException {
        Sessions sessions = new Sessions(HostedMachine.of(new KeyValueMachine()));
        sessions.open(5, new Payload.OpenSession(5, 8, 10, 60_000, 1 << 20));
        sessions.begin(6, 0);
        byte[] reply =
                sessions.apply(new Payload.Command(5, 1, 1, new byte[] {-1})).reply();
        storage.snapshots().write(SnapshotStoreTest.snapshot(80, 1), sessions.freeze(), out -> out.write(STATE));
        SnapshotFile original = storage.snapshots().publish(new EntryId(80, 1), 1);

        backup.save(live(80).iterator());

        SimDisk folder = new SimDisk();
        StorageOptions options = new StorageOptions("new", "main", NodeId.of("n1"), true, 4096, 0, () -> 1);
        ForcedConfiguration.restore(backup, folder, options, original.snapshot().members());
        SnapshotStore restored = new SnapshotStore(folder, "new", "main");
        assertThat(restored.list().get(0).sessions()).isLessThan(original.sessions() - reply.length);
        restored.restore(
                new EntryId(80, 1),
                in -> sessions.read(new DataInputStream(in)),
                in -> assertThat(in.readAllBytes()).isEqualTo(STATE));
        assertThat(sessions.apply(new Payload.Command(5, 1, 1, new byte[] {-1})).status())
                .isEqualTo(ClientReply.Status.SETTLED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16, 1000})
    void damageGetsNoNewChecksum(int offset) {
        SnapshotFile file = storage.snapshots().list().get(0);
        disk.flip(file.name(), file.head() + offset, 64);
        beginLive(40);
        reader.tell(new LogRead.BackupSnapshotSaved(new EntryId(40, 1), 40));

        BackupPiece piece = ask(1, 1);
        for (long next = 2; piece.refusal().isEmpty() && !piece.last(); next++) {
            piece = ask(1, next);
        }

        assertThat(piece.refusal().orElseThrow()).contains("damaged");
        assertThat(reported).hasSize(1);
    }

    @Test
    void withoutItsSnapshotABackupIsRefusedAndNamesTheWayOut() {
        beginLive(60);
        reader.tell(new LogRead.BackupSnapshotFailed("its disk is full"));

        assertThat(ask(1, 1).refusal().orElseThrow()).contains("its disk is full", "--with-deleted-data");
    }

    @Test
    void anOlderSnapshotDoesNotStandInForTheCleanOne() {
        beginLive(60);
        reader.tell(new LogRead.BackupSnapshotSaved(new EntryId(60, 1), 60));

        assertThat(ask(1, 1).refusal().orElseThrow()).contains("replaced or damaged");
    }

    private BackupPiece beginLive(long commitIndex) {
        GetBackup request = new GetBackup(new Target("demo", "main"), 1, operator.getRef(), 1, 0, Optional.empty());
        reader.tell(new LogRead.BeginBackup(request, 1, new EntryId(commitIndex, 1)));
        return operator.expectMessageClass(BackupPiece.class);
    }

    private List<byte[]> live(long index) {
        BackupPiece first = beginLive(index);
        reader.tell(new LogRead.BackupSnapshotSaved(new EntryId(index, 1), index));
        return rest(first);
    }

    /** The refusal of another download shows that the reader has started the timer. */
    private BackupPiece askAndWait(long piece) {
        reader.tell(new LogRead.ContinueBackup(request(1, piece)));
        assertThat(ask(99, 1).refusal()).isPresent();
        TIME.timePasses(BackupSender.LONGEST_HOLD);
        return operator.expectMessageClass(BackupPiece.class);
    }

    /** Begins a backup with deleted data. */
    private BackupPiece begin(long id, long commitIndex) {
        reader.tell(new LogRead.BeginBackup(request(id, 0), 1, new EntryId(commitIndex, 1)));
        return operator.expectMessageClass(BackupPiece.class);
    }

    private BackupPiece ask(long id, long piece) {
        reader.tell(new LogRead.ContinueBackup(request(id, piece)));
        return operator.expectMessageClass(BackupPiece.class);
    }

    private GetBackup request(long id, long piece) {
        return new GetBackup(new Target("demo", "main"), 1, operator.getRef(), id, piece, Optional.of(true));
    }

    /** Returns all pieces of download 1. */
    private List<byte[]> rest(BackupPiece first) {
        return rest(first, 1);
    }

    private List<byte[]> rest(BackupPiece first, long next) {
        List<byte[]> pieces = new ArrayList<>(List.of(first.bytes()));
        for (BackupPiece piece = first; !piece.last(); pieces.add(piece.bytes())) {
            piece = ask(1, next + pieces.size() - 1);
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
        Sessions none = new Sessions(HostedMachine.of(new KeyValueMachine()));
        storage.snapshots().write(SnapshotStoreTest.snapshot(index, 1), none.freeze(), out -> out.write(STATE));
        storage.snapshots().publish(new EntryId(index, 1), 1);
        storage.log().compact(index, 0);
    }
}
